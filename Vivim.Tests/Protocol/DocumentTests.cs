using System.Text.Json;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Feeds;

namespace Vivim.Tests.Protocol;

/// <summary>Documents, hashtags and muted words, by the vectors that the TypeScript library passes too.</summary>
public sealed class DocumentTests
{
    private static readonly JsonElement Vectors =
        JsonElement.Parse(File.ReadAllText(Repository.PathOf("docs/spec/vectors/documents.json")));

    [Fact]
    public void Both_formats_give_the_fields_of_the_vectors() => Assert.All(Vectors.GetProperty("documents").EnumerateArray(), vector =>
    {
        var bytes = Convert.FromHexString($"{vector.GetProperty("hex")}");
        var document = Document.FromBytes(bytes, Enum.Parse<DocumentKind>($"{vector.GetProperty("kind")}", ignoreCase: true));
        var fields = JsonSerializer.SerializeToElement(
            new
            {
                document.Text,
                document.Language,
                document.Warning,
                document.Tags,
                Mentions = document.Mentions.Select(did => $"{did}"),
                document.Card,
                document.Captions,
                document.Name,
                document.IsAgent,
            },
            JsonSerializerOptions.Web);

        Assert.True(JsonElement.DeepEquals(vector.GetProperty("fields"), fields), $"{fields}");
        Assert.Equal($"{Vectors.GetProperty("author")}", $"{document.Author}");
        Assert.Equal(vector.GetProperty("format").GetInt32() == 2, document.ToBytes().SequenceEqual(bytes));
    });

    [Fact]
    public void Hashtags_are_those_of_the_vectors() => Assert.All(
        Vectors.GetProperty("hashtags").EnumerateArray(),
        vector => Assert.Equal(ListTexts(vector, "tags"), Hashtags.Find($"{vector.GetProperty("text")}")));

    [Fact]
    public void Muted_words_hide_what_the_vectors_say() => Assert.All(Vectors.GetProperty("mutedWords").EnumerateArray(), vector =>
    {
        var muted = new MutedWords([$"{vector.GetProperty("muted")}"]);
        var hides = ListTexts(vector, "hides");
        Assert.Equal(hides, hides.Concat(ListTexts(vector, "spares")).Where(muted.AreIn));
    });

    [Fact]
    public void A_muted_word_counts_in_every_field()
    {
        var muted = new MutedWords(["spider"]);
        var plain = new Document(default, 0, default, "Look", "", []);
        Document[] documents =
        [
            plain with { Warning = "a spider" },
            plain with { Tags = ["Spider"] },
            plain with { Card = new LinkCard("https://example.com", "Spider facts", "") },
            plain with { Captions = [new Caption("image/png", "A spider")] },
        ];

        Assert.False(muted.AreIn(plain));
        Assert.All(documents, document => Assert.True(muted.AreIn(document)));
    }

    [Fact]
    public void Any_text_can_be_split_into_terms()
    {
        const string pieces = "a'’ʼ#+$.@ \u00AD\u200D\uFE0F\u20E3\u0301\u0640ال猫ｶﾞ\uD83D\uDC4D\uD83C\uDFFD\n";
        var random = new Random(1);
        var texts = Enumerable.Range(0, 5_000).Select(_ => new string(random.GetItems(pieces.AsSpan(), random.Next(1, 8))));

        Assert.All(texts.Where(MutedWords.IsValid), text => Assert.True(new MutedWords([text]).AreIn(text), text));
    }

    [Theory]
    [InlineData("See https://example.com/a_(b).", "https://example.com/a_(b)")]
    [InlineData("(see http://example.com/a), and https://example.org", "http://example.com/a")]
    [InlineData("これ「https://example.com/猫」です", "https://example.com/猫")]
    [InlineData("httpd, ftp://example.com and https://", null)]
    public void The_first_link_is_found_without_its_punctuation(string text, string? link) => Assert.Equal(link, LinkCard.FindLink(text));

    [Theory]
    [InlineData("こんにちは@{0}さん", true)]
    [InlineData("mail@{0} https://example.com/{0} {0}", false)]
    public void A_mention_is_a_sign_and_a_whole_DID(string text, bool isFound) =>
        Assert.Equal(isFound ? [Examples.Bob.Did] : [], Mentions.Find(text.Replace("{0}", $"{Examples.Bob.Did}")));

    [Fact]
    public void A_field_that_breaks_its_limit_is_named()
    {
        var plain = new Document(default, 0, Hash256.Zero, "", "", []);
        var alt = new Caption("", new string('a', 1_500));

        AssertRefused("content warning", plain with { Warning = "two\nlines" });
        AssertRefused("name", plain with { Name = new string('n', 65) });
        AssertRefused("tags", plain with { Tags = ["two words"] });
        AssertRefused("http", plain with { Card = new LinkCard("javascript:alert(1)", "Title", "") });
        AssertRefused("together", plain with
        {
            Text = new string('t', 8_000),
            Captions = [alt, alt, alt, alt],
            Card = new LinkCard($"https://example.com/{new string('u', 2_000)}", "", new string('d', 1_000)),
        });

        static void AssertRefused(string cause, Document document) =>
            Assert.Contains(cause, Assert.Throws<MalformedException>(document.Check).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("tagged.jpg", 16, 32)]
    [InlineData("tagged.png", 16, 32)]
    [InlineData("tagged.gif", 32, 16)]
    [InlineData("tagged.webp", 32, 16)]
    [InlineData("tagged.heic", 64, 64)]
    [InlineData("tagged.avif", 64, 64)]
    [InlineData("tagged.mp4", 16, 32)]
    [InlineData("tagged.mov", 16, 32)]
    [InlineData("tagged.mp3", 0, 0)]
    public void A_caption_gets_the_size_in_which_its_file_is_shown(string name, uint width, uint height)
    {
        var bytes = File.ReadAllBytes(Repository.PathOf($"Vivim.Tests/fixtures/media/{name}"));
        var caption = new Caption(MediaType.Of(bytes), "");

        Assert.Equal(caption with { Width = width, Height = height }, PixelSize.AddTo(caption, new MemoryStream(bytes)));
        Assert.Equal(caption, PixelSize.AddTo(caption, new MemoryStream(bytes[..9])));
    }

    private static List<string> ListTexts(JsonElement vector, string name) =>
        [.. vector.GetProperty(name).EnumerateArray().Select(one => $"{one}")];
}
