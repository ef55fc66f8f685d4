using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Http.Features;
using Vivim.Actors.Parts;
using Vivim.Agents.Budgets;
using Vivim.Agents.Calls;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Errors;
using Vivim.Gateway.Limits;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.Ai;

/// <summary>One call of OpenAI's protocol, by the holder of a virtual key: its request, its headers, its events and its errors.</summary>
internal sealed class OpenAiCall(HttpContext http, AiCalls calls, CallOrder order, TimeProvider clock)
{
    /// <summary>The longest request, with its images.</summary>
    public const int MaxRequestBytes = 2 << 20;

    /// <summary>A request is held as bytes, as text, and as the bytes for the provider.</summary>
    private const int MemoryPerByte = 4;

    private static readonly JsonDocumentOptions Shallow = new() { MaxDepth = 32, AllowDuplicateProperties = false };

    private static readonly JsonSerializerOptions Json = new() { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower };

    private readonly long begun = clock.GetTimestamp();

    public AiCalls Calls => calls;

    public CallOrder Order => order;

    public CancellationToken Aborted { get; } = http.RequestAborted;

    /// <summary>Serves a route. A failure after the first event becomes an event, which OpenAI's libraries throw.</summary>
    public static RequestDelegate Serve(Func<OpenAiCall, Task> serve) => async http =>
    {
        var services = http.RequestServices;
        try
        {
            var calls = services.GetRequiredService<Offered<AiCalls>>().Value;
            var secret = TokenGate.TextOf(http.Request.Headers.Authorization) ?? "";
            var order = await calls.Authenticate(secret, http.Features.GetRequiredFeature<Caller>().Origin, http.RequestAborted);
            await serve(new OpenAiCall(http, calls, order, services.GetRequiredService<TimeProvider>()));
        }
        catch (Exception e)
        {
            var log = services.GetRequiredService<ILogger<OpenAiCall>>();
            var refusal = CallFailure.Explain(e, PublicMethods.NameOf(http.GetEndpoint())!, log, http.RequestAborted);
            if (!http.RequestAborted.IsCancellationRequested) await Refuse(http, refusal);
        }
    };

    /// <summary>Answers with OpenAI's error body.</summary>
    public static Task Refuse(HttpContext http, CallRefusedException refusal)
    {
        var reason = refusal.Reason;
        var status = reason == ErrorReason.MessageTooLarge ? StatusCodes.Status413PayloadTooLarge
            : reason == ErrorReason.ProviderRefusedKey || reason == ErrorReason.MasterKeyUnusable ? StatusCodes.Status502BadGateway
            : EarlyRefusal.HttpStatusOf(reason);
        var type = reason == ErrorReason.BudgetExceeded ? "insufficient_quota"
            : status switch
            {
                401 => "authentication_error",
                429 => "rate_limit_error",
                < 500 => "invalid_request_error",
                _ =>
                "server_error"
            };
        var body =
            new { Error = new { Message = refusal.Sentence(), Type = type, Param = (string?)null, Code = reason.Name.ToLowerInvariant() } };
        if (http.Response.HasStarted) return Write(http, "data: "u8, body, "\n\n"u8);
        (http.Response.StatusCode, http.Response.ContentType) = (status, "application/json");
        // OpenAI's libraries would repeat every 429 and 5xx.
        http.Response.Headers["x-should-retry"] = reason.IsTemporary ? "true" : "false";
        refusal.WriteRetryAfterTo(http);
        return Write(http, [], body, []);
    }

    /// <summary>What a stream's last event says in place of the headers, which have left before the cost was known.</summary>
    public static object Summary(CallReceipt receipt) => new
    {
        cost_micros = receipt.Call.CostMicros,
        phase = KebabCase.Of($"{receipt.Call.Phase}"),
        left = Limited(receipt.Key)
            .Select(one => new { meter = KebabCase.Of($"{one.Meter}"), amount = one.Left(), renews_at_ms = one.RenewsAtMs }),
    };

    /// <summary>Reads the request. A value of the wrong kind, or a missing one, becomes INVALID_ARGUMENT.</summary>
    public async Task<T> Read<T>(Func<JsonElement, T> read)
    {
        var length = http.Request.ContentLength ?? MaxRequestBytes;
        if (length > MaxRequestBytes) throw TooLarge();
        if (!http.Features.GetRequiredFeature<CallUnderWay>().TryTake(MemoryPerByte * length)) throw LimitRefusal.Answers.ToException();
        try
        {
            using var document = await JsonDocument.ParseAsync(http.Request.Body, Shallow, Aborted);
            return read(document.RootElement.Clone());
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            throw e is BadHttpRequestException { StatusCode: StatusCodes.Status413PayloadTooLarge }
                ? TooLarge()
                : ErrorReason.CallCancelled.Because("the request broke off");
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException
            or KeyNotFoundException or FormatException or ArgumentException)
        {
            throw ErrorReason.InvalidArgument.Because(
                $"the body must be JSON of at most {Shallow.MaxDepth} levels, with the fields and types that OpenAI's reference gives");
        }
    }

    /// <summary>Sends a whole answer.</summary>
    /// <param name="body">An object, or the bytes of JSON.</param>
    public Task Answer(object body, CallReceipt? receipt)
    {
        http.Response.ContentType = "application/json";
        if (receipt is not null) Describe(receipt);
        return body is byte[] json ? http.Response.BodyWriter.WriteAsync(json, Aborted).AsTask() : Write(http, [], body, []);
    }

    /// <summary>Sends a server-sent event at once.</summary>
    /// <param name="name">The event's name, or null.</param>
    public Task Send(V1.AiCall call, string? name, object data)
    {
        if (!http.Response.HasStarted)
        {
            (http.Response.ContentType, http.Response.Headers.CacheControl) = (CallForm.EventStream, "no-store");
            http.Response.Headers["X-Accel-Buffering"] = "no";
            Describe(call);
        }

        return Write(http, name is null ? "data: "u8 : System.Text.Encoding.ASCII.GetBytes($"event: {name}\ndata: "), data, "\n\n"u8);
    }

    /// <summary>Ends a stream of chat completions.</summary>
    public Task SendDone() => http.Response.WriteAsync("data: [DONE]\n\n", Aborted);

    private static IEnumerable<V1.Allowance> Limited(V1.ApiKey key) => key.Allowances.Where(allowance => allowance.HasLimit);

    private static CallRefusedException TooLarge() =>
        ErrorReason.MessageTooLarge.Because(
            $"a request has at most {MaxRequestBytes} bytes", ErrorMetadata.OfLimit(MaxRequestBytes, "bytes"));

    private static Task<System.IO.Pipelines.FlushResult> Write(
        HttpContext http, ReadOnlySpan<byte> before, object value, ReadOnlySpan<byte> after)
    {
        byte[] bytes = [.. before, .. JsonSerializer.SerializeToUtf8Bytes(value, Json), .. after];
        if (after.IsEmpty) http.Response.ContentLength = bytes.Length;
        return http.Response.BodyWriter.WriteAsync(bytes, http.RequestAborted).AsTask();
    }

    private void Describe(V1.AiCall call)
    {
        var headers = http.Response.Headers;
        (headers["vivim-call-id"], headers["vivim-key"], headers["vivim-provider"]) = (call.Id, call.ProviderKey, call.Provider);
        if (call.Fallback.Length > 0) headers["vivim-fallback"] = call.Fallback;
    }

    private void Describe(CallReceipt receipt)
    {
        var headers = http.Response.Headers;
        Describe(receipt.Call);
        if (receipt.Call.Phase == V1.AiCallPhase.Done) headers["vivim-cost-micros"] = $"{receipt.Call.CostMicros}";
        headers["vivim-overhead-us"] = $"{(long)(clock.GetElapsedTime(begun) - receipt.ProviderTime).TotalMicroseconds}";
        foreach (var allowance in Limited(receipt.Key))
            headers[$"vivim-left-{KebabCase.Of($"{allowance.Meter}")}"] = $"{allowance.Left()}; renews-at-ms={allowance.RenewsAtMs}";
    }
}
