using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using System.Text;
using Vivim.Agents.Ai.Wire;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Ai.Providers;

/// <summary>
/// The HTTP of one attempt. It bounds the answer in bytes and in silence, and explains every failure.
/// It never repeats a request, because one reservation pays for one.
/// </summary>
/// <param name="address">The provider's base address.</param>
/// <param name="stalledAfter">How long an answer that has begun may be silent.</param>
internal sealed class ProviderClient(
    HttpMessageInvoker network, Provider provider, string address, string secret, TimeSpan stalledAfter)
{
    private const int MaxErrorBytes = 16 << 10;

    private RequestBody? body;
    private bool hasAnswered;

    /// <summary>The longest answer.</summary>
    public long MaxAnswerBytes { get; set; } = 8 << 20;

    /// <summary>Throws if a stop has begun. Call it before a paid request that is not this client's first.</summary>
    public Func<CancellationToken, Task> RenewPermit { get; set; } = static _ => Task.CompletedTask;

    /// <summary>Whether the provider may have got a whole request.</summary>
    public bool HasSent => hasAnswered || body is not { IsSent: false };

    /// <summary>Sends a request, and yields the messages of its answer.</summary>
    /// <exception cref="Exception">Anything. <see cref="Explain"/> tells what it means.</exception>
    public async IAsyncEnumerable<ProviderMessage> Post(
        ProviderRequest request, [EnumeratorCancellation] CancellationToken cancellation)
    {
        body = request.Body;
        await using var answer = await Send(HttpMethod.Post, request.Path, body.CreateContent(), cancellation);
        if (request.Framing == Framing.Whole)
        {
            yield return new(null, await ReadAll(answer, cancellation));
        }
        else if (request.Framing == Framing.Events)
        {
            await foreach (var item in SseParser.Create(answer, (_, data) => data.ToArray()).EnumerateAsync(cancellation))
                yield return new(item.EventType == SseParser.EventTypeDefault ? null : item.EventType, item.Data);
        }
        else
        {
            using var lines = new StreamReader(answer);
            while (await lines.ReadLineAsync(cancellation) is { } line)
                yield return new(null, Encoding.UTF8.GetBytes(line));
        }
    }

    /// <summary>Sends a request, and returns its whole answer.</summary>
    /// <exception cref="Exception">Anything. <see cref="Explain"/> tells what it means.</exception>
    public async Task<ReadOnlyMemory<byte>> Fetch(
        HttpMethod method, string path, HttpContent? content, CancellationToken cancellation)
    {
        await using var answer = await Send(method, path, content, cancellation);
        return await ReadAll(answer, cancellation);
    }

    /// <summary>Classifies whatever a request or the reading of its answer has thrown.</summary>
    public ProviderFailure Explain(Exception thrown)
    {
        if (thrown is ProviderErrorException error) return error.Error.Classify(secret);
        if (thrown.GetBaseException() is CallRefusedException refusal) return new(refusal, FailureScope.Request);
        if (IsUnconnected(thrown))
        {
            var cause = thrown is HttpRequestException { HttpRequestError: HttpRequestError.ProxyTunnelError }
                ? "the proxy has refused the connection"
                : "no connection came about";
            return new(ErrorReason.ProviderUnavailable.Because(cause), FailureScope.Server);
        }

        if (!HasSent)
            return new(ErrorReason.ProviderUnavailable.Because("the request did not leave whole"), FailureScope.Caller);
        var fault = thrown is OperationCanceledException ? "took too long" : "was cut or malformed";
        return new(ErrorReason.ProviderBrokeOff.Because($"the provider's answer {fault}"), FailureScope.Caller);
    }

    /// <summary>Makes a provider's words fit for a caller.</summary>
    public string Quote(string words) => ProviderError.Quote(words, secret);

    private static bool IsUnconnected(Exception thrown) => thrown
        is OperationCanceledException { InnerException: TimeoutException }
        or HttpRequestException
        {
            HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError
                or HttpRequestError.SecureConnectionError or HttpRequestError.ProxyTunnelError,
        };

    private static async Task<ReadOnlyMemory<byte>> ReadAll(Stream answer, CancellationToken cancellation)
    {
        using var bytes = new MemoryStream();
        await answer.CopyToAsync(bytes, cancellation);
        return bytes.GetBuffer().AsMemory(0, (int)bytes.Length);
    }

    private async Task<Stream> Send(HttpMethod method, string path, HttpContent? content, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(method, $"{address}/{path}") { Content = content };
        provider.Authorize(request, secret);
        var response = await network.SendAsync(request, cancellation);
        hasAnswered = true;
        var answer = new BoundedAnswer(
            await response.Content.ReadAsStreamAsync(cancellation), MaxAnswerBytes, stalledAfter);
        if (response.IsSuccessStatusCode) return answer;

        await using var unread = answer;
        var words = new byte[MaxErrorBytes];
        var length = 0;
        try
        {
            length = await answer.ReadAtLeastAsync(words, words.Length, throwOnEndOfStream: false, cancellation);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // The status alone shows that the provider has refused.
        }

        throw new ProviderErrorException(ProviderError.Read(response, words.AsMemory(0, length)));
    }
}
