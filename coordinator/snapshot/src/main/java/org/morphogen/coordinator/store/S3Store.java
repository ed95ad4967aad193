package org.morphogen.coordinator.store;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.morphogen.failure.FailureReason;
import org.morphogen.snapshot.Manifest;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Keeps snapshots in a bucket of Amazon S3, or of a store that speaks the same protocol. Where that is and who may use it
 * comes from the environment, by the names that all of Amazon's programs read.
 */
final class S3Store implements SnapshotStore {
    static final String SCHEME = "s3://";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final S3Client client;
    private final String bucket;
    private final String prefix;

    private S3Store(S3Client client, String bucket, String prefix) {
        this.client = client;
        this.bucket = bucket;
        this.prefix = prefix;
    }

    static S3Store open(URI address) {
        String bucket = address.getAuthority();
        if (bucket == null) {
            throw FailureReason.SETTINGS_INVALID.because(
                    address + " has no bucket name; expected s3://BUCKET or s3://BUCKET/PREFIX.");
        }
        String path = address.getPath().replaceAll("^/+|/+$", "");
        S3Client client = S3Client.builder()
                .httpClientBuilder(UrlConnectionHttpClient.builder()
                        .connectionTimeout(TIMEOUT)
                        .socketTimeout(TIMEOUT))
                .region(region())
                // Stores other than Amazon's seldom know buckets by host name, nor the newer checksums. Each chunk has
                // a
                // digest of its own.
                .forcePathStyle(true)
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .build();
        return new S3Store(client, bucket, path.isEmpty() ? "" : path + "/");
    }

    /** Returns the region that the environment names. Stores other than Amazon's need none, but the protocol does. */
    private static Region region() {
        try {
            return new DefaultAwsRegionProviderChain().getRegion();
        } catch (SdkException e) {
            return Region.US_EAST_1;
        }
    }

    @Override
    public List<Stored> list(String beginning) throws IOException {
        Map<String, List<S3Object>> snapshots = new TreeMap<>();
        for (S3Object object : objects(prefix + beginning)) {
            String name = object.key().substring(prefix.length());
            if (name.contains("/")) {
                snapshots
                        .computeIfAbsent(name.substring(0, name.indexOf('/')), _ -> new ArrayList<>())
                        .add(object);
            }
        }
        return snapshots.entrySet().stream()
                .map(entry -> stored(entry.getKey(), entry.getValue()))
                .toList();
    }

    private Stored stored(String name, List<S3Object> files) {
        return files.stream()
                .filter(file -> file.key().equals(prefix + name + "/" + Manifest.FILE))
                .findFirst()
                .map(manifest -> new Stored(name, true, manifest.lastModified()))
                .orElseGet(() -> new Stored(
                        name,
                        false,
                        files.stream()
                                .map(S3Object::lastModified)
                                .max(Comparator.naturalOrder())
                                .orElseThrow()));
    }

    @Override
    public void put(String snapshot, String file, Path content) throws IOException {
        calling(() -> client.putObject(
                request -> request.bucket(bucket).key(key(snapshot, file)), RequestBody.fromFile(content)));
    }

    @Override
    public InputStream open(String snapshot, String file, long from) throws IOException {
        return calling(() -> client.getObject(request -> {
            request.bucket(bucket).key(key(snapshot, file));
            if (from > 0) {
                request.range("bytes=" + from + "-");
            }
        }));
    }

    @Override
    public void delete(String snapshot) throws IOException {
        deleteObject(key(snapshot, Manifest.FILE));
        for (S3Object object : objects(key(snapshot, ""))) {
            deleteObject(object.key());
        }
    }

    private void deleteObject(String key) throws IOException {
        calling(() -> client.deleteObject(request -> request.bucket(bucket).key(key)));
    }

    private List<S3Object> objects(String startingWith) throws IOException {
        return calling(() ->
                client
                        .listObjectsV2Paginator(
                                request -> request.bucket(bucket).prefix(startingWith))
                        .contents()
                        .stream()
                        .toList());
    }

    private String key(String snapshot, String file) {
        return prefix + snapshot + "/" + file;
    }

    private static <T> T calling(Supplier<T> call) throws IOException {
        try {
            return call.get();
        } catch (NoSuchKeyException e) {
            throw (IOException) new NoSuchFileException(e.getMessage()).initCause(e);
        } catch (SdkException e) {
            throw new IOException("object store request failed: " + e.getMessage(), e);
        }
    }

    @Override
    public String toString() {
        return SCHEME + bucket + "/" + prefix;
    }
}
