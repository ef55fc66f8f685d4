using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Vivim.Agents.Ai.Wire;
using Vivim.Protocol;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Ai.Providers;

/// <summary>
/// An error of any provider. Statuses alone mislead: no credit is a 429 at OpenAI, and a 400 at Anthropic.
/// </summary>
/// <param name="Status">The HTTP status, or the one that an error inside an answer stands for.</param>
/// <param name="Codes">The body's machine-readable words.</param>
internal sealed partial record ProviderError(
    int Status, IReadOnlyList<string> Codes, string Message, TimeSpan? RetryAfter)
{
    private const int MaxQuotedLength = 400;
    private const double MaxWaitSeconds = 86_400;

    private static readonly string[] BadKeyCodes =
    [
        "invalid_api_key", "authentication_error", "account_deactivated", "UNAUTHENTICATED", "API_KEY_INVALID",
        "API_KEY_SERVICE_BLOCKED", "API_KEY_IP_ADDRESS_BLOCKED", "SERVICE_DISABLED", "CONSUMER_SUSPENDED",
    ];

    private static readonly string[] NoCreditCodes =
        ["insufficient_quota", "billing_hard_limit_reached", "billing_not_active", "billing_error", "BILLING_DISABLED"];

    /// <summary>
    /// A provider may quote the caller, so only the beginning of a message counts as the provider's own.
    /// </summary>
    private static readonly string[] NoCreditMessages =
        ["Your credit balance is too low", "You have reached your specified", "Your prepayment credits are depleted"];

    private static readonly string[] OverloadCodes =
        ["overloaded_error", "server_is_overloaded", "service_tier_capacity_exceeded"];

    private static readonly string[] TooLongCodes = ["context_length_exceeded", "exceed_context_size_error"];

    [GeneratedRegex(
        "prompt is too long|maximum context length|input token count.*exceeds", RegexOptions.NonBacktracking, 1_000)]
    private static partial Regex TooLongMessage { get; }

    [GeneratedRegex(@"try again in (?<amount>\d{1,6}(\.\d+)?)(?<unit>ms|s)\b", RegexOptions.ExplicitCapture, 1_000)]
    private static partial Regex WaitInMessage { get; }

    /// <summary>Whether it is llama.cpp's form of an exception, which the same request would raise again.</summary>
    private bool IsTemplateError => Status == 500 && Codes.Contains("500") && Codes.Contains("server_error");

    /// <summary>Reads a response whose status is an error.</summary>
    public static ProviderError Read(HttpResponseMessage response, ReadOnlyMemory<byte> body)
    {
        var headers = response.Headers;
        var milliseconds = headers.TryGetValues("retry-after-ms", out var values)
            ? ParseSeconds(values.First(), 0.001)
            : null;

        // A date counts from the provider's own clock.
        var wait = milliseconds ?? headers.RetryAfter?.Delta ?? (headers.RetryAfter?.Date - headers.Date);
        try
        {
            var json = JsonElement.Parse(body.Span);
            var error = Read(json is { ValueKind: JsonValueKind.Array } && json.GetArrayLength() > 0 ? json[0] : json);
            return error with { Status = (int)response.StatusCode, RetryAfter = wait ?? error.RetryAfter };
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return new((int)response.StatusCode, [], Encoding.UTF8.GetString(body.Span), wait);
        }
    }

    /// <summary>Finds an error inside a message that has come with the status 200.</summary>
    public static ProviderError? Find(JsonElement message)
    {
        if (message.Text("type") == "response.failed") return Read(message.Get("response"));
        var isError = (message.Find("error") is { } error && !FieldReader.IsEmpty(error))
            || message.Text("type") == "error" || message.Text("object") == "error";
        return isError ? Read(message) : null;
    }

    /// <summary>Makes a provider's words printable and short, and hides the secret, also in the starred form.</summary>
    public static string Quote(string words, string secret)
    {
        var harmless = secret.Length == 0 ? words : words.Replace(secret, "…", StringComparison.Ordinal);
        var parts = harmless.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)
            .Select(word => word.Contains("***", StringComparison.Ordinal) ? "…" : word);
        return PrintableText.Of(string.Join(' ', parts), MaxQuotedLength);
    }

    public ProviderFailure Classify(string secret)
    {
        var (reason, scope) = FindReason();
        var words = Message.Length == 0 ? "" : $": {Quote(Message, secret)}";
        var wait = RetryAfter > TimeSpan.Zero ? RetryAfter : null;
        return new(reason.Because($"the provider has answered {Status}{words}", retryAfter: wait), scope);
    }

    private static ProviderError Read(JsonElement body)
    {
        var error = body.Find("error") ?? body;
        var details = error.Items("details").ToList();
        var codes = ((string[])["code", "type", "status"]).Select(name => error.Get(name).ToString())
            .Concat(details.Select(detail => detail.Text("reason") ?? ""))
            .Where(code => code.Length > 0)
            .ToList();

        // Ollama's error is a string, and Mistral's message may be an object.
        var message = (error.Find("message") ?? error.Find("detail") ?? error).ToString();
        var delay = details.Select(detail => detail.Text("retryDelay")).FirstOrDefault(text => text is not null);
        var wait = delay is not null ? ParseSeconds(delay.TrimEnd('s'), 1)
            : WaitInMessage.Match(message) is { Success: true, Groups: var found }
                ? ParseSeconds(found["amount"].Value, found["unit"].Value == "ms" ? 0.001 : 1)
                : null;
        return new(
            error.Number("code") is { } code and >= 400 and < 600 ? (int)code : InferStatus(codes), codes, message, wait);
    }

    private static int InferStatus(List<string> codes)
    {
        if (codes.Exists(code => code.StartsWith("rate_limit", StringComparison.Ordinal))) return 429;
        if (codes.Intersect(OverloadCodes).Any()) return 529;
        string[] ofTheRequest = ["invalid", "image_", "_policy", "not_found", "permission", "too_large"];
        return codes.Exists(code => ofTheRequest.Any(word => code.Contains(word, StringComparison.Ordinal))) ? 400 : 500;
    }

    private static TimeSpan? ParseSeconds(string amount, double unit) =>
        double.TryParse(amount, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number)
            && number >= 0
            ? TimeSpan.FromSeconds(Math.Min(number * unit, MaxWaitSeconds))
            : null;

    private (ErrorReason Reason, FailureScope Scope) FindReason()
    {
        if (Status == 402 || Has(NoCreditCodes) || Begins(NoCreditMessages))
            return (ErrorReason.ProviderOutOfCredit, FailureScope.Key);
        if (Status == 401 || Has(BadKeyCodes) || Begins("Your API key was reported as leaked"))
            return (ErrorReason.ProviderRefusedKey, FailureScope.Key);
        if (Has(TooLongCodes) || (Status is 400 or 413 && TooLongMessage.IsMatch(Message)))
            return (ErrorReason.ContextLengthExceeded, FailureScope.Request);
        if (Status is 503 or 529 || Has(OverloadCodes)) return (ErrorReason.ProviderUnavailable, FailureScope.Model);

        // This request alone exceeds the tokens of a minute, so waiting would not help.
        if (IsTemplateError || (Status == 429 && Begins("Request too large")))
            return (ErrorReason.ProviderRefusedRequest, FailureScope.Request);
        return Status switch
        {
            // A large prompt is limited when a small one would pass.
            429 => (ErrorReason.ProviderRateLimited, FailureScope.Caller),

            // A proxy that has given up does not know what became of the request.
            504 or 524 => (ErrorReason.ProviderBrokeOff, FailureScope.Caller),
            407 or 502 => (ErrorReason.ProviderUnavailable, FailureScope.Server),
            408 or >= 500 => (ErrorReason.ProviderUnavailable, FailureScope.Caller),
            _ => (ErrorReason.ProviderRefusedRequest, FailureScope.Request),
        };
    }

    private bool Has(string[] codes) => Codes.Intersect(codes).Any();

    private bool Begins(params string[] texts) => texts.Any(text => Message.StartsWith(text, StringComparison.Ordinal));
}
