@echo off
rem The launcher of the standalone archive for Windows. Its JVM flags are those of lib/launch.sh in the other archives.
rem
rem   MORPHOGEN_JAVA_OPTS   further JVM options, e.g. -Xmx6g
setlocal DisableDelayedExpansion
set "MORPHOGEN_LAUNCHER=%~f0"
set "memory=-Xmx1g"
set "compilers="
if not "%~1"=="gateway" goto run

set "memory=-Xms192m -Xmn48m -Xmx1g"
set "compilers=-XX:TieredStopAtLevel=1"
:next
shift /1
if "%~1"=="--consensus" set "compilers="
if not "%~1"=="" goto next

:run
"%~dp0..\runtime\bin\java.exe" -Xlog:disable -Xlog:all=error,aot*=off,cds*=off:stderr --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -XX:+ExitOnOutOfMemoryError -XX:-UsePerfData -XX:+UseSerialGC %memory% %compilers% %MORPHOGEN_JAVA_OPTS% -cp "%~dp0..\lib\*" org.morphogen.deploy.launch.Main %*
exit /b %errorlevel%
