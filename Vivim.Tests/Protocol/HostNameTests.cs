using System.Text;
using Vivim.Protocol.Input;

namespace Vivim.Tests.Protocol;

public sealed class HostNameTests
{
    [Theory]
    [InlineData("https://bu\u0308cher.example:8444/v1", "https://xn--bcher-kva.example:8444/v1")]
    [InlineData("https://ａｌｉｃｅ.example\u200B/", "https://alice.example/")]
    [InlineData("http://[::1]:8081", "http://[::1]:8081/")]
    [InlineData("https://alice.example／.other.example", null)]
    public void A_URL_leads_where_it_would_in_a_browser(string typed, string? expected) =>
        Assert.Equal(expected, HostName.TryParseUrl(typed, out var url) ? url.AbsoluteUri : null);

    [Fact]
    public void Any_text_gives_ASCII_or_nothing()
    {
        string[] pieces =
        [
            "a", "1", ".", "-", "xn--", "ß", "\u0308", "\u200B", "\u200C", "\u05D0", "\uD800", "\uFDFA", "。", "😀",
            new('ü', 50), new('中', 300), new('a', 60),
        ];
        var random = new Random(1);
        for (var i = 0; i < 5_000; i++)
        {
            var text = string.Concat(random.GetItems(pieces, random.Next(10)));
            Assert.True(Ascii.IsValid(HostName.ToAscii(text) ?? ""), text);
            Assert.True(!HostName.TryParseUrl($"http://{text}/", out var url) || Ascii.IsValid(url.Host), text);
        }
    }
}
