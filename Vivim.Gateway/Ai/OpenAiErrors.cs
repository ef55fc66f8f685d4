using System.Text.Json;
using System.Text.Json.Nodes;
using Vivim.Gateway.Errors;
using Vivim.Protocol.Errors;

namespace Vivim.Gateway.Ai;

/// <summary>Puts a refusal into OpenAI's form.</summary>
internal static class OpenAiErrors
{
    /// <summary>Answers a call whose response has not started.</summary>
    public static async Task Refuse(HttpContext http, CallRefusedException refusal)
    {
        if (http.RequestAborted.IsCancellationRequested) return;
        var body = JsonSerializer.SerializeToUtf8Bytes(CreateBody(refusal));
        var response = http.Response;
        response.StatusCode = ChooseStatus(refusal.Reason);
        response.ContentType = "application/json";
        response.ContentLength = body.Length;

        // OpenAI's libraries would repeat every 429 and 5xx.
        response.Headers["x-should-retry"] = refusal.Reason.IsTemporary ? "true" : "false";
        refusal.WriteRetryAfterTo(http);
        await response.BodyWriter.WriteAsync(body, http.RequestAborted);
    }

    public static JsonObject CreateBody(CallRefusedException refusal) => new()
    {
        ["error"] = new JsonObject
        {
            ["message"] = refusal.Sentence(),
            ["type"] = ChooseType(refusal.Reason),
            ["param"] = null,
            ["code"] = refusal.Reason.Name.ToLowerInvariant(),
        },
    };

    /// <summary>
    /// OpenAI's reference has the fields of an error event at its top, and clients also look for them in
    /// <c>error</c>.
    /// </summary>
    public static JsonObject CreateResponseEvent(CallRefusedException refusal, int sequenceNumber)
    {
        var body = CreateBody(refusal);
        foreach (var name in (string[])["code", "message", "param"]) body[name] = body["error"]![name]?.DeepClone();
        body["type"] = "error";
        body["sequence_number"] = sequenceNumber;
        return body;
    }

    private static int ChooseStatus(ErrorReason reason)
    {
        if (reason == ErrorReason.MessageTooLarge) return StatusCodes.Status413PayloadTooLarge;
        var isUpstream = reason == ErrorReason.ProviderRefusedKey || reason == ErrorReason.MasterKeyUnusable
            || reason == ErrorReason.ModelFailed;
        return isUpstream ? StatusCodes.Status502BadGateway : EarlyRefusal.HttpStatusOf(reason);
    }

    private static string ChooseType(ErrorReason reason)
    {
        if (reason == ErrorReason.BudgetExceeded || reason == ErrorReason.ProviderOutOfCredit)
            return "insufficient_quota";
        return ChooseStatus(reason) switch
        {
            401 => "authentication_error",
            429 => "rate_limit_error",
            < 500 => "invalid_request_error",
            _ => "server_error",
        };
    }
}
