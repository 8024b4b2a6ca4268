// Embeddings without a model: one dimension for each topic, which counts the topic's word in the text.
import { Embeddings } from '@langchain/core/embeddings';

const topics = ['cat', 'dog', 'fish', 'bird'];

export const dimensions = topics.length;

export class FakeEmbeddings extends Embeddings {
  constructor() {
    super({});
  }

  async embedQuery(text) {
    return topics.map(topic => text.split(topic).length - 1);
  }

  async embedDocuments(texts) {
    return Promise.all(texts.map(text => this.embedQuery(text)));
  }
}
