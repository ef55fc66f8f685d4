using System.Net;
using System.Text;
using System.Text.Json;
using Vivim.Agents.Ai.Providers;

namespace Vivim.Tests.Agents.Ai.Providers;

public sealed class ProviderErrorTests
{
    private const string Secret = "sk-proj-0123456789abcdef";

    [Theory]
    [InlineData(429, """{"error":{"message":"words","type":"insufficient_quota","code":"insufficient_quota"}}""",
        "PROVIDER_OUT_OF_CREDIT Key")]
    [InlineData(429, """{"error":{"message":"words","type":"tokens","code":"rate_limit_exceeded"}}""",
        "PROVIDER_RATE_LIMITED Caller")]
    [InlineData(429, """{"error":{"message":"Request too large, words","code":"rate_limit_exceeded"}}""",
        "PROVIDER_REFUSED_REQUEST Request")]
    [InlineData(400, """{"error":{"message":"words","code":"context_length_exceeded"}}""", "CONTEXT_LENGTH_EXCEEDED Request")]
    [InlineData(401, """{"error":{"message":"words","code":"invalid_api_key"}}""", "PROVIDER_REFUSED_KEY Key")]
    [InlineData(500, """{"error":{"message":"words","type":"server_error","code":null}}""", "PROVIDER_UNAVAILABLE Caller")]
    [InlineData(400, """{"error":{"type":"invalid_request_error","message":"Your credit balance is too low, words"}}""",
        "PROVIDER_OUT_OF_CREDIT Key")]
    [InlineData(400, """{"error":{"message":"Unknown words: Your credit balance is too low"}}""",
        "PROVIDER_REFUSED_REQUEST Request")]
    [InlineData(400, """{"error":{"type":"invalid_request_error","message":"prompt is too long: words"}}""",
        "CONTEXT_LENGTH_EXCEEDED Request")]
    [InlineData(529, """{"type":"error","error":{"type":"overloaded_error","message":"words"}}""",
        "PROVIDER_UNAVAILABLE Model")]
    [InlineData(400, """{"error":{"code":400,"message":"words","details":[{"reason":"API_KEY_INVALID"}]}}""",
        "PROVIDER_REFUSED_KEY Key")]
    [InlineData(403, """[{"error":{"code":403,"message":"words","status":"PERMISSION_DENIED"}}]""",
        "PROVIDER_REFUSED_REQUEST Request")]
    [InlineData(503, """{"error":{"code":503,"message":"words","status":"UNAVAILABLE"}}""", "PROVIDER_UNAVAILABLE Model")]
    [InlineData(429, """{"object":"error","message":"words","type":"service_tier_capacity_exceeded"}""",
        "PROVIDER_UNAVAILABLE Model")]
    [InlineData(422, """{"object":"error","message":{"detail":[{"msg":"words"}]}}""", "PROVIDER_REFUSED_REQUEST Request")]
    [InlineData(404, """{"error":"model not found, words"}""", "PROVIDER_REFUSED_REQUEST Request")]
    [InlineData(500, """{"error":{"code":500,"message":"requires --jinja, words","type":"server_error"}}""",
        "PROVIDER_REFUSED_REQUEST Request")]
    [InlineData(502, "<html>words</html>", "PROVIDER_UNAVAILABLE Server")]
    [InlineData(504, "<html>words</html>", "PROVIDER_BROKE_OFF Caller")]
    public void An_error_is_classed_by_its_body_and_keeps_its_message(int status, string body, string expected)
    {
        var failure = Classify(status, body);
        Assert.Equal(expected, $"{failure.Refusal.Reason.Name} {failure.Scope}");
        Assert.Contains("words", failure.Refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"type":"error","error":{"type":"overloaded_error","message":"Overloaded"}}""", "PROVIDER_UNAVAILABLE")]
    [InlineData("""{"type":"error","code":"rate_limit_exceeded","message":"Slow down"}""", "PROVIDER_RATE_LIMITED")]
    [InlineData("""{"type":"response.failed","response":{"error":{"code":"invalid_prompt"}}}""", "PROVIDER_REFUSED_REQUEST")]
    [InlineData("""{"error":{"code":429,"status":"RESOURCE_EXHAUSTED"}}""", "PROVIDER_RATE_LIMITED")]
    [InlineData("""{"error":"the runner has stopped"}""", "PROVIDER_UNAVAILABLE")]
    [InlineData("""{"type":"response.created","error":null}""", null)]
    [InlineData("""{"choices":[],"error":{}}""", null)]
    public void An_error_inside_an_answer_means_what_its_status_would(string message, string? reason) =>
        Assert.Equal(reason, ProviderError.Find(JsonElement.Parse(message))?.Classify(Secret).Refusal.Reason.Name);

    [Theory]
    [InlineData("""{"error":{"details":[{"@type":"type.googleapis.com/google.rpc.RetryInfo","retryDelay":"30.5s"}]}}""",
        null, 30_500)]
    [InlineData("""{"error":{"message":"Please try again in 250ms."}}""", null, 250)]
    [InlineData("""{"error":{"message":"Please try again in 250ms."}}""", "1500", 1_500)]
    [InlineData("{}", "NaN", 1_000)]
    public void Each_providers_hint_gives_the_wait(string body, string? header, int milliseconds) =>
        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), Classify(429, body, header).Refusal.RetryAfter);

    [Fact]
    public void No_form_of_the_secret_is_quoted() => Assert.Equal(
        "the provider has answered 401: Wrong key: … It was …",
        Classify(
            401, $$$"""{"error":{"message":"Wrong key: sk-proj-********cdef. It was {{{Secret}}}"}}""").Refusal.Message);

    private static ProviderFailure Classify(int status, string body, string? retryAfterMs = null)
    {
        using var response = new HttpResponseMessage((HttpStatusCode)status);
        if (retryAfterMs is not null) response.Headers.Add("retry-after-ms", retryAfterMs);
        return ProviderError.Read(response, Encoding.UTF8.GetBytes(body)).Classify(Secret);
    }
}
