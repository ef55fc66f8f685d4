using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;
using Vivim.Protocol;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Providers;

/// <summary>
/// The HTTP of one attempt, beneath whichever library speaks to the provider. It bounds the answer in bytes and in silence.
/// It also maps every failure to one set of reasons, and knows whether the provider may have charged the attempt.
/// </summary>
internal sealed class ProviderLine : HttpMessageHandler
{
    private const int MaxErrorBytes = 4 << 10, MaxQuotedLength = 300;

    private readonly HttpMessageInvoker network;
    private readonly TimeSpan stalledAfter;
    private readonly List<(string From, string? To)> renamed = [];
    private CallRefusedException? failure;

    /// <param name="address">The provider's base address.</param>
    /// <param name="stalledAfter">How long an answer that has begun may be silent.</param>
    public ProviderLine(HttpMessageInvoker network, string address, string secret, TimeSpan stalledAfter)
    {
        (this.network, this.stalledAfter, Secret) = (network, stalledAfter, secret);
        Address = new Uri(address.TrimEnd('/') + "/");
        Http = new HttpClient(this, disposeHandler: false) { BaseAddress = Address, Timeout = Timeout.InfiniteTimeSpan };
    }

    public Uri Address { get; }

    public string Secret { get; }

    public AuthenticationHeaderValue Bearer => new("Bearer", Secret);

    public HttpClient Http { get; }

    /// <summary>The longest answer.</summary>
    public long MaxAnswerBytes { get; set; } = 8 << 20;

    /// <summary>Whether a request has left, and the provider has not refused it.</summary>
    public bool MayBeCharged { get; private set; }

    /// <summary>Renames a field of the request's JSON, or removes it.</summary>
    public void Rename(string from, string? to) => renamed.Add((from, to));

    /// <summary>The reason for whatever a library has thrown. No library's message is passed on, since it could quote the secret.</summary>
    public CallRefusedException Explain(Exception thrown) => failure ?? (MayBeCharged
        ? ErrorReason.ProviderBrokeOff.Because(
            thrown is OperationCanceledException ? "the provider's answer took too long" : "the provider's answer was cut or malformed")
        : thrown is OperationCanceledException ? ErrorReason.ProviderUnavailable.Because("the provider cannot be reached in time")
        : ErrorReason.ProviderRefusedRequest.Because("the request cannot be put into the provider's format"));

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // One reservation pays for one request, even if a library would try again.
        if (failure is not null) throw failure;
        if (renamed.Count > 0 && request.Content is { } content)
            request.Content = Renamed(await content.ReadAsStringAsync(cancellationToken));
        // Some libraries serialize only while they send. A failure of that kind must not pass for the provider's.
        await (request.Content?.LoadIntoBufferAsync(cancellationToken) ?? Task.CompletedTask);
        cancellationToken.ThrowIfCancellationRequested();
        var response = await Exchange(request, cancellationToken);
        var body = new BoundedAnswer(await response.Content.ReadAsStreamAsync(cancellationToken), MaxAnswerBytes, stalledAfter);
        if (response.IsSuccessStatusCode)
        {
            response.Content = new StreamContent(body) { Headers = { ContentType = response.Content.Headers.ContentType } };
            return response;
        }

        await using var unread = body;
        // A proxy that has given up does not know what became of the request.
        MayBeCharged = (int)response.StatusCode is 504 or 524;
        failure = RefusalOf(response, "");
        if (failure.Reason != ErrorReason.ProviderRefusedRequest) throw failure;
        var words = new byte[MaxErrorBytes];
        var length = await body.ReadAtLeastAsync(words, words.Length, throwOnEndOfStream: false, cancellationToken);
        throw failure = RefusalOf(response, $": {Quote(Encoding.UTF8.GetString(words, 0, length))}");
    }

    private static CallRefusedException RefusalOf(HttpResponseMessage response, string words)
    {
        var reason = (int)response.StatusCode switch
        {
            401 or 402 => ErrorReason.ProviderRefusedKey,
            429 => ErrorReason.ProviderRateLimited,
            504 or 524 => ErrorReason.ProviderBrokeOff,
            408 or >= 500 => ErrorReason.ProviderUnavailable,
            _ => ErrorReason.ProviderRefusedRequest,
        };
        // A date counts from the provider's own clock.
        var wait = response.Headers.RetryAfter?.Delta ?? (response.Headers.RetryAfter?.Date - response.Headers.Date);
        return reason.Because(
            $"the provider has answered {(int)response.StatusCode}{words}", retryAfter: wait > TimeSpan.Zero ? wait : null);
    }

    private async Task<HttpResponseMessage> Exchange(HttpRequestMessage request, CancellationToken cancellation)
    {
        MayBeCharged = true;
        try
        {
            return await network.SendAsync(request, cancellation);
        }
        catch (Exception e) when (IsUnconnected(e, cancellation))
        {
            MayBeCharged = false;
            throw failure = e.GetBaseException() as CallRefusedException
                ?? ErrorReason.ProviderUnavailable.Because("no connection came about");
        }
    }

    private static bool IsUnconnected(Exception e, CancellationToken cancellation) =>
        e is HttpRequestException
        {
            HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError
                or HttpRequestError.SecureConnectionError,
        }
        || (e is OperationCanceledException { InnerException: TimeoutException } && !cancellation.IsCancellationRequested);

    private string Quote(string words)
    {
        var harmless = Secret.Length == 0 ? words : words.Replace(Secret, "…", StringComparison.Ordinal);
        return PrintableText.Of(string.Join(' ', harmless.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)), MaxQuotedLength);
    }

    private StringContent Renamed(string json)
    {
        var fields = JsonNode.Parse(json)!.AsObject();
        foreach (var (from, to) in renamed)
        {
            var value = fields[from];
            if (fields.Remove(from) && to is not null) fields[to] = value;
        }

        return new StringContent(fields.ToJsonString(), new MediaTypeHeaderValue("application/json"));
    }
}
