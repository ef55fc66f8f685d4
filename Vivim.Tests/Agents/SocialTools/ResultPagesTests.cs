using System.Text;
using Vivim.Agents.SocialTools;

namespace Vivim.Tests.Agents.SocialTools;

public sealed class ResultPagesTests
{
    [Theory]
    [InlineData("heron ")]
    [InlineData("цапля ")]
    [InlineData("白鷺\u3000")]
    [InlineData("🦩𞤀")]
    public async Task A_page_keeps_whole_items_unescaped_and_goes_on_at_the_first_dropped_one(string word)
    {
        var text = string.Concat(Enumerable.Repeat(word, 200));
        var reads = 0;

        var page = await ResultPages.Fit(Read, 20, ResultPages.AgentBytes);

        var json = SocialJson.Serialize(page).GetRawText();
        var kept = json.Split(text).Length - 1;
        Assert.InRange(Encoding.UTF8.GetByteCount(json), 9_000, ResultPages.AgentBytes);
        Assert.Equal(kept, (int)page["next"]!);
        Assert.StartsWith($"{20 - kept} of 20 items", $"{page["dropped"]}", StringComparison.Ordinal);
        Assert.Equal(2, reads);

        Task<object> Read(int size)
        {
            reads++;
            return Task.FromResult<object>(new { Posts = Enumerable.Repeat(new { text }, size), Next = size });
        }
    }

    [Fact]
    public async Task An_item_that_is_too_large_alone_loses_the_end_of_its_text()
    {
        var post = new { id = new string('a', 64), text = new string('"', 8_000) };

        var page = await ResultPages.Fit(_ => Task.FromResult<object>(new { Posts = new[] { post } }), 20, 12_000);

        Assert.InRange(Encoding.UTF8.GetByteCount(SocialJson.Write(page)), 8_000, 12_000);
        Assert.Equal(post.id, $"{page["posts"]![0]!["id"]}");
        Assert.NotNull(page["shortened"]);
        Assert.Null(page["dropped"]);
    }

    [Fact]
    public void A_text_that_looks_like_an_escape_survives()
    {
        const string Text = "\\u00E9 \\🦩 \0 \u2028";

        Assert.Equal(Text, SocialJson.Serialize(Text).GetString());
    }
}
