export function element<T extends HTMLElement>(id: string): T {
  return document.getElementById(id) as T;
}

export function paragraph(text: string, className = ''): HTMLElement {
  return Object.assign(document.createElement('p'), { textContent: text, className });
}

/** Leaves an unchanged text alone, so that a screen reader does not repeat it, and a selection lasts. */
export function setText(id: string, text: string): void {
  if (element(id).textContent !== text) {
    element(id).textContent = text;
  }
}
