// The theme searches for every word of a query as a prefix. In "how do I add a replica", the "I" and the "a" would match
// almost every page. The theme has no option against that, so this script removes such words from the messages to its search worker.
(() => {
  const stopWords = new Set("a an and are as at be by can do does for how i if in is it my of on or the to we what when why with".split(" "));
  const post = Worker.prototype.postMessage;
  Worker.prototype.postMessage = function (message, ...options) {
    if (typeof message?.data === "string") {
      const words = message.data.replaceAll("?", "").split(/\s+/).filter(word => word && !stopWords.has(word.toLowerCase().replace(/\*$/, "")));
      message = { ...message, data: words.join(" ") || message.data };
    }
    post.call(this, message, ...options);
  };
})();
