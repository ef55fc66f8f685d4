using System.Text;
using System.Text.Json;
using Vivim.Agents.Ai.Answers;
using Vivim.Agents.Ai.Budgets;
using Vivim.Agents.Ai.Calls;
using Vivim.Gateway.Limits;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.Ai;

/// <summary>Writes the events of one call as an HTTP response: headers, and then JSON or server-sent events.</summary>
/// <param name="hasTypedEvents">
/// Whether each event must have a type and a sequence number, as in a response's stream.
/// </param>
internal sealed class OpenAiReply(HttpContext http, bool hasTypedEvents, TimeProvider clock)
{
    /// <summary>Proxies end a connection that is silent for a minute, and a model can reason for longer.</summary>
    private static readonly TimeSpan KeepAliveInterval = TimeSpan.FromSeconds(15);

    private static readonly byte[] KeepAlive = ": keep-alive\n\n"u8.ToArray();

    private readonly long begun = clock.GetTimestamp();
    private AttemptStarted? attempt;
    private int sentEvents;

    private HttpResponse Response => http.Response;

    public Task Send(IAsyncEnumerable<CallEvent> steps, bool isStream) => isStream ? SendStream(steps) : SendWhole(steps);

    /// <summary>A failure after a stream's start becomes an event, which OpenAI's libraries throw.</summary>
    public async Task Refuse(CallRefusedException refusal)
    {
        if (!Response.HasStarted)
        {
            await OpenAiErrors.Refuse(http, refusal);
        }
        else if (!http.RequestAborted.IsCancellationRequested)
        {
            var error = hasTypedEvents
                ? OpenAiErrors.CreateResponseEvent(refusal, sentEvents)
                : OpenAiErrors.CreateBody(refusal);
            await WriteEvent(
                new AnswerFrame(hasTypedEvents ? "error" : null, JsonSerializer.SerializeToUtf8Bytes(error)));
        }
    }

    private async Task SendWhole(IAsyncEnumerable<CallEvent> steps)
    {
        await foreach (var step in steps)
        {
            if (step is AttemptStarted started) attempt = started;
            if (step is CallSettled settled) AddHeaders(settled.Receipt);
            if (step is not FrameReady { Frame.Data: var json }) continue;
            Response.ContentType = "application/json";
            Response.ContentLength = json.Length;
            await Response.BodyWriter.WriteAsync(json, http.RequestAborted);
        }
    }

    private async Task SendStream(IAsyncEnumerable<CallEvent> steps)
    {
        await using var step = steps.GetAsyncEnumerator(http.RequestAborted);
        while (await KeepAliveUntil(step.MoveNextAsync()))
        {
            if (step.Current is AttemptStarted started) attempt = started;
            if (step.Current is FrameReady ready) await WriteEvent(ready.Frame);
        }
    }

    private async ValueTask<bool> KeepAliveUntil(ValueTask<bool> next)
    {
        if (next.IsCompleted) return await next;
        Task pending = next.AsTask();
        try
        {
            while (true)
            {
                await pending.WaitAsync(KeepAliveInterval, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (pending.IsCompleted) return await (Task<bool>)pending;
                if (attempt is not null) await Write(KeepAlive);
            }
        }
        finally
        {
            // An enumerator cannot be disposed in mid-step.
            // A write fails only with the connection, which ends the step too.
            await pending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private Task WriteEvent(AnswerFrame frame)
    {
        sentEvents++;
        var head = frame.Name is null ? "data: "u8 : Encoding.UTF8.GetBytes($"event: {frame.Name}\ndata: ");
        byte[] bytes = [.. head, .. frame.Data.Span, .. "\n\n"u8];

        // In JSON a line break is mere white space, but here it would end the data.
        bytes.AsSpan(head.Length, frame.Data.Length).Replace((byte)'\n', (byte)' ');
        return Write(bytes);
    }

    private async Task Write(byte[] bytes)
    {
        if (!Response.HasStarted)
        {
            Response.ContentType = CallForm.EventStream;
            Response.Headers.CacheControl = "no-store";
            Response.Headers["X-Accel-Buffering"] = "no";
            AddAttemptHeaders();
        }

        await Response.BodyWriter.WriteAsync(bytes, http.RequestAborted);
    }

    private void AddAttemptHeaders()
    {
        var (call, ignored) = Invariant.Present(attempt, "output comes from an attempt");
        var headers = Response.Headers;
        headers["vivim-call-id"] = call.Id;
        headers["vivim-key"] = call.ProviderKey;
        headers["vivim-provider"] = call.Provider;
        if (call.Fallback.Length > 0) headers["vivim-fallback"] = call.Fallback;
        if (ignored.Count > 0) headers["vivim-ignored"] = string.Join(", ", ignored);
    }

    private void AddHeaders(CallReceipt receipt)
    {
        AddAttemptHeaders();
        var headers = Response.Headers;
        if (receipt.Call.Phase == V1.AiCallPhase.Done) headers["vivim-cost-micros"] = $"{receipt.Call.CostMicros}";
        headers["vivim-overhead-us"] = $"{(long)(clock.GetElapsedTime(begun) - receipt.ProviderTime).TotalMicroseconds}";
        foreach (var limit in receipt.Limits)
            headers[$"vivim-left-{KebabCase.Of($"{limit.Meter}")}"] = $"{limit.Left()}; renews-at-ms={limit.RenewsAtMs}";
    }
}
