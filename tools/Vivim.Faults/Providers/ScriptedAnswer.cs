using Microsoft.AspNetCore.Http;

namespace Vivim.Faults.Providers;

/// <summary>An answer that a test gives word for word.</summary>
internal sealed record ScriptedAnswer(string Body, int Status = 200, string ContentType = "application/json")
{
    /// <summary>How long the provider is silent between its headers and its body.</summary>
    public TimeSpan Silence { get; init; }

    /// <summary>A stream of server-sent events, one for each line of data.</summary>
    public static ScriptedAnswer Events(params string[] data) =>
        new(string.Concat(data.Select(line => $"data: {line}\n\n")), ContentType: "text/event-stream");

    public async Task WriteAsync(HttpContext http)
    {
        http.Response.StatusCode = Status;
        http.Response.ContentType = ContentType;
        await http.Response.Body.FlushAsync(http.RequestAborted);
        await Task.Delay(Silence, http.RequestAborted);
        await http.Response.WriteAsync(Body, http.RequestAborted);
    }
}
