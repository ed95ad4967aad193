// The checks of Markdown pages. None of them uses the network.
import { dirname, relative, resolve, sep } from 'node:path';
import remarkGfm from 'remark-gfm';
import remarkValidateLinks from 'remark-validate-links';
import { visit } from 'unist-util-visit';

const HAS_HOST_OR_SCHEME = /^(\/\/|[a-z][a-z\d+.-]*:)/i;

/** @param {string} path */
function isInDocs(path) {
  return relative('docs', path).split(sep)[0] !== '..';
}

/** A release ships docs/ without the tree around it, so a link that leaves the folder is dead there. */
function linksStayInDocs() {
  /** @type {(tree: import('mdast').Root, page: import('vfile').VFile) => void} */
  return (tree, page) => {
    if (!isInDocs(page.path)) {
      return;
    }
    visit(tree, (node) => {
      if ('url' in node && !HAS_HOST_OR_SCHEME.test(node.url) && !isInDocs(resolve(dirname(page.path), node.url))) {
        page.message(`Link to \`${node.url}\` leaves docs/; name the file as a path in backticks`, node);
      }
    });
  };
}

export default { plugins: [remarkGfm, [remarkValidateLinks, { repository: false }], linksStayInDocs] };
