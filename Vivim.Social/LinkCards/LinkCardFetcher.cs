using System.Net;
using System.Threading.RateLimiting;
using Vivim.Actors.Peers;
using Vivim.Actors.Telemetry;
using Vivim.Ledger.Caching;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;

namespace Vivim.Social.LinkCards;

/// <summary>Gives a post's author the card of a link (docs/spec/social.md#link-cards). Thread-safe.</summary>
public interface ILinkCards
{
    /// <summary>Returns the card of a page.</summary>
    /// <param name="person">Whose fetches it counts among. The site is not told.</param>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT, or LINK_UNREADABLE for all that a client should post without.</exception>
    Task<LinkCard> Get(string url, string person, CancellationToken cancellation);
}

/// <summary>Anybody can name a URL, so the addresses, the size, the time and the number of fetches are bounded.</summary>
internal sealed class LinkCardFetcher : ILinkCards, IDisposable
{
    private const int MaxRedirects = 5;
    private const int MaxPageBytes = 2 << 20;
    private const int FetchesPerMinute = 30;
    private const int MaxConcurrentFetches = 16;
    private const int MaxCached = 1_000;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private readonly LinkCardSettings settings;
    private readonly TimeProvider clock;
    private readonly ActivityMeter meter;
    private readonly HttpMessageInvoker http;
    private readonly Lock gate = new();
    private readonly BoundedCache<string, Cached> cache = new(MaxCached, weigh: _ => 1);
    private readonly ConcurrencyLimiter running = new(new() { PermitLimit = MaxConcurrentFetches });
    private readonly PartitionedRateLimiter<string> rates = PartitionedRateLimiter.Create((string person) =>
        RateLimitPartition.GetFixedWindowLimiter(person, _ => new() { PermitLimit = FetchesPerMinute, Window = Window }));

    public LinkCardFetcher(LinkCardSettings settings, TimeProvider clock, ActivityMeter meter)
    {
        this.settings = settings;
        this.clock = clock;
        this.meter = meter;
        var handler = PublicNetwork.CreateHandler(settings.LoopbackPorts.Count > 0 ? IPAddress.IsLoopback : PublicNetwork.Contains);
        handler.AutomaticDecompression = DecompressionMethods.All;
        http = new HttpMessageInvoker(handler);
    }

    public async Task<LinkCard> Get(string url, string person, CancellationToken cancellation)
    {
        if (!LinkCard.IsUrl(url) || !Uri.TryCreate(url, UriKind.Absolute, out var target))
        {
            throw ErrorReason.InvalidArgument.Because($"a link is an http or https URL of at most {LinkCard.MaxUrlBytes} bytes");
        }

        if (!settings.IsOn) throw ErrorReason.LinkUnreadable.Because("this node makes no link cards");
        lock (gate)
        {
            if (cache.TryGet(url, out var known) && clock.GetElapsedTime(known.FetchedAt) < Lifetime) return known.Card;
        }

        using var turn = rates.AttemptAcquire(person);
        using var place = running.AttemptAcquire();
        if (!turn.IsAcquired || !place.IsAcquired) throw ErrorReason.LinkUnreadable.Because("too many cards are asked for at the moment");

        // A site's failure is no outage of the node, so it is only counted.
        var card = await TryFetch(url, target, cancellation);
        meter.Count(hasFailed: card is null);

        // All failures look alike, or the caller would learn which names lead to private addresses.
        if (card is null) throw ErrorReason.LinkUnreadable.Because("the link leads to no public web page with a title");
        lock (gate) cache.Add(url, new Cached(card, clock.GetTimestamp()));
        return card;
    }

    public void Dispose()
    {
        http.Dispose();
        running.Dispose();
        rates.Dispose();
    }

    /// <summary>The head comes first, so the start of a larger page will do.</summary>
    private static async Task<LinkCard?> ReadCard(string url, HttpContent content, CancellationToken cancellation)
    {
        if (content.Headers.ContentType is not { MediaType: "text/html" or "application/xhtml+xml" } type) return null;
        await using var body = await content.ReadAsStreamAsync(cancellation);
        var start = GC.AllocateUninitializedArray<byte>(MaxPageBytes);
        var length = await body.ReadAtLeastAsync(start, start.Length, throwOnEndOfStream: false, cancellation);
        using var page = new MemoryStream(start, 0, length);
        return await PageHead.Read(url, page, type.CharSet?.Trim('"'), cancellation);
    }

    private async Task<LinkCard?> TryFetch(string url, Uri target, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(Timeout, clock);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        try
        {
            for (var redirects = 0; redirects <= MaxRedirects && IsAllowed(target); redirects++)
            {
                using var response = await Send(target, end.Token);
                if (response.StatusCode == HttpStatusCode.OK) return await ReadCard(url, response.Content, end.Token);
                if ((int)response.StatusCode / 100 != 3 || !Uri.TryCreate(target, response.Headers.Location, out var next)) break;
                target = next;
            }

            return null;
        }
        catch (Exception e) when (!cancellation.IsCancellationRequested
            && e is HttpRequestException or IOException or InvalidDataException or InvalidOperationException or OperationCanceledException)
        {
            return null;
        }
    }

    /// <summary>The handler checks the addresses that the host resolves to.</summary>
    private bool IsAllowed(Uri target) =>
        target is { Scheme: "http" or "https", UserInfo: "" }
        && (settings.LoopbackPorts.Count > 0 ? settings.LoopbackPorts.Contains(target.Port) : target.Port is 80 or 443);

    private async Task<HttpResponseMessage> Send(Uri target, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, target);
        request.Headers.Accept.ParseAdd("text/html");
        request.Headers.UserAgent.ParseAdd("vivim-link-card");

        // Idle connections to strangers' hosts would have no bound.
        request.Headers.ConnectionClose = true;
        return await http.SendAsync(request, cancellation);
    }

    private sealed record Cached(LinkCard Card, long FetchedAt);
}
