using Vivim.Agents.Accounts;
using Vivim.Agents.Moderation;

namespace Vivim.Tests.Agents.Moderation;

public sealed class ModerationCoreTests
{
    private static readonly ModerationCore Rules = new()
    {
        Terms = [new("Free Money"), new("scam"), new("赌博"), new("café")],
        Domains = ["bad.example", new PostText("BÜCHER.example").ToHost()!],
        MaxLinks = 8,
        MaxMentions = 12,
        MaxRepeats = 10,
    };

    [Theory]
    [InlineData("get FREE,\n money!", "term 1")]
    [InlineData("ｓｃａｍ", "term 2")]
    [InlineData("s\u200Bc\u00ADam", "term 2")]
    [InlineData("这是scam吗", "term 2")]
    [InlineData("网上赌博网站", "term 3")]
    [InlineData("cafe\u0301", "term 4")]
    [InlineData("see WWW.Bad.Example.", "domain 1")]
    [InlineData("bad.example...really", "domain 1")]
    [InlineData("https://good.example@b%61d。example:8/x", "domain 1")]
    [InlineData("请看bad.example吧", "domain 1")]
    [InlineData("https://bücher.example", "domain 2")]
    [InlineData("xn--bcher-kva.example", "domain 2")]
    public void A_listed_term_or_domain_is_found_in_any_equivalent_spelling(string text, string entry)
    {
        var violation = Assert.Single(Examine(text));

        Assert.Equal("prohibited", violation.Label);
        Assert.Contains(entry, violation.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("scampi, and free of money")]
    [InlineData("notbad.example not-bad.example übad.example bad.example.org")]
    [InlineData("%ff%E0%80 ü-.-ü ... xn--ü.\u0301")]
    public void A_part_of_a_word_or_host_is_no_match(string text) => Assert.Empty(Examine(text));

    [Theory]
    [InlineData("buy now! ", 10, false)]
    [InlineData("buy now! ", 11, true)]
    [InlineData("立即购买", 11, true)]
    [InlineData("ha ", 200, false)]
    [InlineData("哈", 200, false)]
    [InlineData("0.0000, ", 200, false)]
    [InlineData("https://a.example/# ", 8, false)]
    [InlineData("https://a.example/# ", 9, true)]
    [InlineData("a paper on graphs https://a.example/#\n", 20, false)]
    public void A_flood_is_spam_but_laughter_and_reading_lists_are_not(string part, int times, bool isSpam)
    {
        var text = string.Concat(
            Enumerable.Range(0, times).Select(i => part.Replace("#", $"{i}", StringComparison.Ordinal)));

        Assert.Equal(isSpam ? ["spam"] : [], Examine(text).Select(violation => violation.Label));
        Assert.DoesNotContain(Examine(text), violation => violation.IsCertain);
        Assert.Empty(new ModerationCore().Examine(new PostText(text), mentions: 16));
    }

    [Fact]
    public void Mentions_above_the_limit_are_spam_beside_any_other_label()
    {
        Assert.Empty(Examine("hello", mentions: 12));
        Assert.True(Assert.Single(Examine("hello", mentions: 13)) is { IsCertain: false, CoversCopies: false });
        Assert.Equal(["prohibited", "spam"], Examine("scam", mentions: 13).Select(violation => violation.Label));
    }

    [Theory]
    [InlineData("Привет https://a-long-name.example", "Cyrillic")]
    [InlineData("déjà vu 好", "Latin")]
    [InlineData("123 👍", "none")]
    public void The_main_script_is_that_of_most_letters(string text, string script) =>
        Assert.Equal(script, new PostText(text).FindMainScript());

    [Fact]
    public void A_reason_is_cut_to_one_line_of_whole_characters() =>
        Assert.Equal($"ab {new string('好', 65)}", AgentLabeler.FitReason($"ab\n{new string('好', 100)}"));

    private static List<Violation> Examine(string text, int mentions = 0) => Rules.Examine(new PostText(text), mentions);
}
