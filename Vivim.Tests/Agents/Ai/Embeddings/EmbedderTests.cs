using System.Diagnostics.Metrics;
using System.Numerics.Tensors;
using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Agents.Ai.Embeddings;
using Vivim.Agents.Moderation.Classifiers;
using Vivim.Protocol.Errors;

namespace Vivim.Tests.Agents.Ai.Embeddings;

/// <summary>
/// The expected ids and numbers are those of Hugging Face's tokenizers, SentencePiece and ONNX Runtime for Python.
/// </summary>
public sealed class EmbedderTests : IDisposable
{
    private static readonly TextTokenizer Bert = TextTokenizer.Load(EmbeddingModelFiles.BuiltIn);

    private readonly Meter meter = new(nameof(EmbedderTests));

    public void Dispose() => meter.Dispose();

    [Theory]
    [InlineData(
        "Make $5000 a month <now> + win ^_^ ~ 100%\nnew\tline",
        "2191 1002 13509 1037 3204 1026 2085 1028 1009 2663 1034 1035 1034 1066 2531 1003 2047 2240")]
    [InlineData("Café naïve ŞİMDİ Straße", "7668 15743 21934 4305 2358 27807")]
    [InlineData("I ❤️ pizza 🍕🍕 and 東京タワー", "1045 100 10733 100 1998 1879 1755 1709 30262 30265")]
    [InlineData("zero\u200Bwidth don't — “quoted” unaffable", "5717 9148 11927 2232 2123 1005 1056 1517 1523 9339 1524 14477 20961 3468")]
    public void Word_pieces_are_those_of_the_reference(string text, string ids) =>
        Assert.Equal(ids, string.Join(' ', Bert.Encode(text)));

    [Fact]
    public void Sentence_pieces_get_the_ids_of_XLM_RoBERTa()
    {
        var tokenizer = TextTokenizer.Load(new(Repository.PathOfFixture("corpus", "tiny-roberta")));

        Assert.Equal([16, 4, 14, 10, 15, 15, 55, 4, 3, 4, 21, 50, 6, 38], tokenizer.Encode("the ladder é is here"));
    }

    [Theory]
    [InlineData("plz subscrib to my chanel guyz", true)]
    [InlineData("Check out my channel der die das und", true)]
    [InlineData("Cat?", true)]
    [InlineData("https://cash.example/win", true)]
    [InlineData("Die Kinder sind heute nicht im Garten", false)]
    [InlineData("Je ne sais pas pourquoi il pleut", false)]
    [InlineData("Dziękuję wszystkim bardzo serdecznie", false)]
    [InlineData("Сегодня мы видели цаплю, see https://bird.example", false)]
    [InlineData("🎉🎉 123", false)]
    public void The_built_in_model_knows_only_English(string text, bool isKnown) =>
        Assert.Equal(isKnown, LanguageCheck.IsKnown(text, Bert));

    [Fact]
    public async Task The_model_gives_the_reference_vector_and_its_classifiers_read_a_long_text_to_its_end()
    {
        const string Spam = "Check out my channel and subscribe, I subscribe back! ";
        using var embedder = new Embedder(EmbeddingModelFiles.BuiltIn, meter, NullLogger.Instance);
        var walk = string.Concat(Enumerable.Repeat("We walked along the river and saw a heron. ", 25));

        var heron = await embedder.Embed("The heron was back at the pond this morning.", cuts: false, default);
        var padded = await embedder.Embed(walk + string.Concat(Enumerable.Repeat(Spam, 15)), cuts: false, default);

        Assert.InRange(TensorPrimitives.Distance(heron.ComputeVector().AsSpan(0, 4), [0.06544f, 0.04230f, -0.01249f, 0.01493f]), 0, 1e-4);
        Assert.Equal(ClassifierSet.BuiltIn.Model, embedder.Files.ComputeId());
        Assert.Null(SuspicionCore.Find(ClassifierSet.BuiltIn.Classifiers, heron, [], leeway: 0));
        Assert.Equal("spam", SuspicionCore.Find(ClassifierSet.BuiltIn.Classifiers, padded, [], leeway: 0)?.Label);
        var refusal = await Assert.ThrowsAsync<CallRefusedException>(
            () => embedder.Embed(new string('!', 9_000), cuts: false, default));
        Assert.Contains("9000 tokens", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_damaged_model_names_its_folder()
    {
        using var folder = new TemporaryFolder();
        File.Copy(EmbeddingModelFiles.BuiltIn.WordPieces!, folder.PathOf("vocab.txt"));
        await File.WriteAllTextAsync(folder.PathOf("model.onnx"), "version https://git-lfs.github.com/spec/v1");
        using var embedder = new Embedder(new(folder.PathOf("")), meter, NullLogger.Instance);

        var refusal = await Assert.ThrowsAsync<CallRefusedException>(() => embedder.Embed("hello", cuts: false, default));

        Assert.Equal(ErrorReason.ModelFailed, refusal.Reason);
        Assert.Contains(folder.PathOf(""), refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_runtime_has_no_address_to_send_telemetry_to()
    {
        var library = Path.Combine(AppContext.BaseDirectory, "runtimes", "linux-x64", "native", "libonnxruntime.so");

        Assert.Equal(-1, File.ReadAllBytes(library).AsSpan().IndexOf("events.data.microsoft.com"u8));
    }
}
