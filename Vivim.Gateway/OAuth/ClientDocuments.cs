using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Headers;
using System.Threading.RateLimiting;
using Vivim.Protocol.Errors;
using Codes = OpenIddict.Abstractions.OpenIddictConstants.Errors;

namespace Vivim.Gateway.OAuth;

/// <summary>
/// Fetches Client ID Metadata Documents, and keeps them for a while. Anybody can name a URL, so the size, the time and
/// the number of fetches are bounded. Thread-safe.
/// </summary>
/// <param name="handler">Decides which addresses may be dialled. It must follow no redirect.</param>
internal sealed class ClientDocuments(HttpMessageHandler handler, TimeProvider clock) : IDisposable
{
    /// <summary>The most fetches that one caller's address causes in a minute.</summary>
    public const int FetchesPerMinute = 10;

    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private const int MaxConcurrentFetches = 32;
    private const int MaxCached = 256;

    /// <summary>One sign-in needs the document three times, so even one that forbids caching is kept this long.</summary>
    private static readonly TimeSpan MinAge = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan MaxAge = TimeSpan.FromHours(1);
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private readonly HttpClient http = new(handler) { MaxResponseContentBufferSize = ClientMetadata.MaxBytes };
    private readonly ConcurrentDictionary<string, Cached> cache = new();
    private readonly ConcurrencyLimiter running = new(new() { PermitLimit = MaxConcurrentFetches });
    private readonly PartitionedRateLimiter<string> rates = PartitionedRateLimiter.Create((string origin) =>
        RateLimitPartition.GetFixedWindowLimiter(origin, _ => new() { PermitLimit = FetchesPerMinute, Window = Window }));

    /// <summary>Reads a client's id as a document's URL: HTTPS, with a path that has no dot segments.</summary>
    /// <returns>Null for any other id.</returns>
    public static Uri? ParseUrl(string id) =>
        RedirectUris.ParseStrictly(id) is { Scheme: "https", AbsolutePath.Length: > 1 } url
        && !id.Split('?')[0].Split('/').Any(segment => Uri.UnescapeDataString(segment) is "." or "..")
            ? url
            : null;

    /// <summary>Returns the client that a document describes. A failure is not cached.</summary>
    /// <param name="origin">The caller's address.</param>
    /// <exception cref="OAuthException">invalid_client.</exception>
    /// <exception cref="CallRefusedException">RATE_LIMITED.</exception>
    public async Task<ClientMetadata> Get(Uri url, string origin, CancellationToken cancellation)
    {
        if (cache.TryGetValue(url.OriginalString, out var known) && clock.GetElapsedTime(known.FetchedAt) < known.Lifetime)
        {
            return known.Client;
        }

        using var turn = rates.AttemptAcquire(origin);
        using var place = running.AttemptAcquire();
        if (!turn.IsAcquired || !place.IsAcquired)
        {
            throw ErrorReason.RateLimited.Because(
                "too many clients' documents are asked for: try again in a minute", retryAfter: Window);
        }

        var fetched = await Fetch(url, cancellation);
        if (cache.Count >= MaxCached) cache.Clear();
        cache[url.OriginalString] = fetched;
        return fetched.Client;
    }

    public void Dispose()
    {
        http.Dispose();
        running.Dispose();
        rates.Dispose();
    }

    /// <summary>
    /// All failures look alike to the caller, who must not learn which names lead to private addresses.
    /// </summary>
    private static OAuthException Unreadable(Uri url, string cause) =>
        new(Codes.InvalidClient, "the client's metadata document cannot be fetched from a public address")
        {
            Cause = $"{url.IdnHost}: {cause}",
        };

    private static TimeSpan GetLifetime(CacheControlHeaderValue? control) =>
        control is { NoStore: false, NoCache: false, MaxAge: { } age }
            ? TimeSpan.FromTicks(Math.Clamp(age.Ticks, MinAge.Ticks, MaxAge.Ticks))
            : MinAge;

    private async Task<Cached> Fetch(Uri url, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(Timeout, clock);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        using var request = new HttpRequestMessage(HttpMethod.Get, url);
        request.Headers.Accept.ParseAdd("application/json");
        request.Headers.UserAgent.ParseAdd("vivim");

        // Idle connections to strangers' hosts would have no bound.
        request.Headers.ConnectionClose = true;
        try
        {
            using var response = await http.SendAsync(request, end.Token);
            if (response.StatusCode != HttpStatusCode.OK) throw Unreadable(url, $"status {(int)response.StatusCode}");
            var client = ClientMetadata.ParseDocument(await response.Content.ReadAsByteArrayAsync(end.Token), url);
            return new Cached(client, clock.GetTimestamp(), GetLifetime(response.Headers.CacheControl));
        }
        catch (OAuthException e) when (e.Error != Codes.InvalidClient)
        {
            var fault = $"the client's metadata document is invalid: {e.Message}";
            throw new OAuthException(Codes.InvalidClient, fault) { Cause = url.IdnHost };
        }
        catch (HttpRequestException e)
        {
            var cause = e.GetBaseException();
            throw Unreadable(url, cause is CallRefusedException ? "a private address" : cause.Message);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw Unreadable(url, $"no answer within {Timeout.TotalSeconds} s");
        }
    }

    private sealed record Cached(ClientMetadata Client, long FetchedAt, TimeSpan Lifetime);
}
