using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Vivim.Actors.Telemetry;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Social.LinkCards;

namespace Vivim.Tests.Social.LinkCards;

public sealed class LinkCardTests : IAsyncLifetime
{
    private readonly FakeTimeProvider clock = new();
    private LinkedSite site = null!;
    private LinkCardFetcher fetcher = null!;

    public async ValueTask InitializeAsync()
    {
        site = await LinkedSite.StartAsync();
        fetcher = Create(new LinkCardSettings(IsOn: true, [site.Port]));
    }

    public async ValueTask DisposeAsync()
    {
        fetcher.Dispose();
        await site.DisposeAsync();
    }

    [Fact]
    public async Task A_card_is_fetched_once_through_a_redirect_and_the_site_learns_nothing_of_the_person()
    {
        var url = $"{site.Root}/to?url=/article";

        var card = await fetcher.Get(url, "ann", default);

        Assert.Equal(new LinkCard(url, "Herons & <b>weirs</b>", "Two lines"), card);
        Assert.Equal(card, await fetcher.Get(url, "bob", default));
        Assert.Equal(2, site.Requests.Count);
        Assert.All(site.Requests, headers => Assert.Equal(["Accept", "Accept-Encoding", "Connection", "Host", "User-Agent"], headers));
    }

    [Theory]
    [InlineData("/latin", "Café")]
    [InlineData("/japanese", "猫")]
    public async Task A_title_is_read_in_the_pages_encoding(string path, string title) =>
        Assert.Equal(title, (await fetcher.Get(site.Root + path, "ann", default)).Title);

    [Fact]
    public async Task An_endless_page_and_a_long_title_are_cut() =>
        Assert.Equal(new string('猫', LinkCard.MaxTitleBytes / 3), (await fetcher.Get($"{site.Root}/endless", "ann", default)).Title);

    [Theory]
    [InlineData("/loop")]
    [InlineData("/untitled")]
    [InlineData("/text")]
    [InlineData("/missing")]
    [InlineData("/to?url=gopher://127.0.0.1:1")]
    public Task What_is_no_page_with_a_title_has_no_card(string path) => AssertUnreadable(fetcher, site.Root + path);

    [Fact]
    public async Task Neither_a_redirect_nor_a_node_with_default_settings_reaches_another_loopback_server()
    {
        await using var other = await LinkedSite.StartAsync();
        using var usual = Create(new LinkCardSettings(IsOn: true, []));
        using var off = Create(new LinkCardSettings(IsOn: false, [other.Port]));

        await AssertUnreadable(fetcher, $"{site.Root}/to?url={other.Root}/article");
        await AssertUnreadable(usual, $"{other.Root}/article");
        await AssertUnreadable(off, $"{other.Root}/article");

        Assert.Empty(other.Requests);
    }

    [Fact]
    public async Task One_person_cannot_make_the_node_fetch_without_end()
    {
        for (var i = 0; i < 30; i++) await fetcher.Get($"{site.Root}/article?{i}", "eve", default);

        await AssertUnreadable(fetcher, $"{site.Root}/article", "eve");
        Assert.NotEmpty((await fetcher.Get($"{site.Root}/article", "ann", default)).Title);
    }

    private static async Task AssertUnreadable(LinkCardFetcher cards, string url, string person = "ann") => Assert.Equal(
        ErrorReason.LinkUnreadable, (await Assert.ThrowsAsync<CallRefusedException>(() => cards.Get(url, person, default))).Reason);

    private LinkCardFetcher Create(LinkCardSettings settings) =>
        new(settings, clock, new ActivityMeter("social", "link-cards", NullLogger.Instance, clock));
}
