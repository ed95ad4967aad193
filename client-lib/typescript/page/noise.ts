const WIDTH = 96;
const HEIGHT = 48;

/** Draws bytes as shades of one colour, row by row, from the start again when they end. */
export function picture(title: string, bytes: Uint8Array): HTMLElement {
  const figure = document.createElement('figure');
  const canvas = document.createElement('canvas');
  canvas.width = WIDTH;
  canvas.height = HEIGHT;
  canvas.setAttribute('role', 'img');
  canvas.setAttribute('aria-label', `${title}: a picture of ${count(bytes)}`);
  const context = canvas.getContext('2d')!;
  const image = context.createImageData(WIDTH, HEIGHT);
  for (let pixel = 0; pixel < WIDTH * HEIGHT; pixel++) {
    const shade = bytes.length === 0 ? 0 : bytes[pixel % bytes.length];
    image.data.set([shade / 3, shade / 1.4, shade, 255], 4 * pixel);
  }
  context.putImageData(image, 0, 0);
  const caption = document.createElement('figcaption');
  const name = document.createElement('strong');
  name.textContent = title;
  caption.append(name, count(bytes));
  figure.append(canvas, caption);
  return figure;
}

function count(bytes: Uint8Array): string {
  return `${bytes.length.toLocaleString('en')} bytes`;
}
