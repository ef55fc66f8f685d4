using System.Text.Json;
using Vivim.Agents.Ai.Prices;

namespace Vivim.Tests.Agents.Ai.Prices;

[SystemTest(SystemPart.Ai)]
public sealed class TokenBoundTests
{
    [Fact]
    public void A_long_run_of_any_white_space_never_reaches_the_tokenizer() =>
        Assert.Equal(3_000, TokenBound.OfText("o200k_base", string.Concat(Enumerable.Repeat("\u00a0 ", 1_000))));

    [Fact]
    public async Task The_bound_is_never_below_the_count_of_js_tiktoken_and_equals_it_for_prose()
    {
        Need.NodeJs();
        string[] pieces =
        [
            "the", " quick", "Brown", "FOX", "'s", "'LL", " ", "  ", "\n", "\r\n", "\t", "123", "4", "…", "!?", "/", "東京", "한국", "é",
            "e\u0301",
            "👩‍👩‍👧", "𝒜𝒷", "𠀀", "𝟙𝟚", "\u200b", "\ufeff", "\u0085", "\0", "مرحبا", "हिन्दी", "<|endoftext|>",
        ];
        var random = new Random(20);
        var prose = File.ReadAllText(Repository.PathOf("LICENSE")).Split("\n\n");
        string[] texts =
        [
            .. prose, new string('a', 1_500), new string(' ', 1_500),
            .. Enumerable.Range(0, 3_000).Select(_ => string.Concat(random.GetItems(pieces, random.Next(1, 12)))),
        ];
        using var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(folder.PathOf("texts"), JsonSerializer.Serialize(texts));

        foreach (var tokenizer in (await Interop.RunAsync("ai.mjs", "tokens", folder.PathOf("texts"))).EnumerateObject())
        {
            var counts = tokenizer.Value.Deserialize<long[]>()!;
            Assert.Equal(counts[..prose.Length], prose.Select(text => TokenBound.OfText(tokenizer.Name, text)));
            Assert.Empty(texts.Where((text, i) => TokenBound.OfText(tokenizer.Name, text) < counts[i])
                .Select(text => JsonSerializer.Serialize(text)));
        }
    }
}
