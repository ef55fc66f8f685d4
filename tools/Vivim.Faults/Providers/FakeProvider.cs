using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Vivim.Faults.Providers;

/// <summary>How the fake provider answers one request.</summary>
internal enum ProviderFault
{
    None,
    Status400,
    Status401,
    Status429,
    Status429ForAMinute,
    Status500,
    Status529,
    Cut,
    Stall,
    Endless,
    Talkative,
    Malformed,
    LateUsage,
    NoUsage,
    NegativeUsage,
    HugeUsage,
    ExcessUsage,
}

/// <summary>
/// All six AI providers behind one port, each under its name, with a bill for each secret.
/// Vivim.Tests/scripts/interop/ai.mjs shows that the providers' own clients accept it.
/// </summary>
internal sealed class FakeProvider : IAsyncDisposable
{
    private readonly WebApplication server;
    private readonly ConcurrentDictionary<string, Account> accounts = new();
    private readonly FakeBatches batches = new();

    private FakeProvider(WebApplication server) => this.server = server;

    public string Root => server.Urls.Single();

    /// <param name="host">An address of this machine that the nodes can reach.</param>
    /// <param name="port">0 for a free one.</param>
    public static async Task<FakeProvider> StartAsync(string host = "127.0.0.1", int port = 0)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.Listen(IPAddress.Parse(host), port);
            kestrel.Limits.MaxRequestBodySize = 50 << 20;
        });
        var fake = new FakeProvider(builder.Build());
        fake.server.Run(fake.ServeAsync);
        await fake.server.StartAsync();
        return fake;
    }

    public string AddressOf(string provider) => $"{Root}/{provider}{(provider is "openai" or "mistral" or "local" ? "/v1" : "")}";

    public Account this[string secret] => accounts.GetOrAdd(secret, _ => new());

    public ValueTask DisposeAsync() => server.DisposeAsync();

    private static async Task RefuseAsync(HttpContext http, ProviderFault fault, string secret)
    {
        http.Response.StatusCode = int.Parse($"{fault}".AsSpan("Status".Length, 3));
        if (fault == ProviderFault.Status429ForAMinute) http.Response.Headers.RetryAfter = "60";
        await http.Response.WriteAsJsonAsync(new { error = new { message = $"no, says the fake to {secret}" } }, http.RequestAborted);
    }

    private static async Task WriteAsync(HttpContext http, List<string> pieces, ProviderFault fault)
    {
        var aborted = http.RequestAborted;
        foreach (var (i, piece) in pieces.Index())
        {
            if (fault == ProviderFault.LateUsage && i == pieces.Count - 2) await Task.Delay(500, aborted);
            var isMiddle = i == Math.Min(pieces.Count - 1, pieces.Count / 2);
            if (isMiddle && fault == ProviderFault.Cut) return;
            if (isMiddle && fault == ProviderFault.Stall) await Task.Delay(Timeout.Infinite, aborted);
            while (isMiddle && fault == ProviderFault.Talkative)
                await http.Response.WriteAsync(pieces[0].Replace("one", new string('a', 1 << 16), StringComparison.Ordinal), aborted);
            while (isMiddle && fault == ProviderFault.Endless) await http.Response.WriteAsync(new string(' ', 1 << 16), aborted);
            await http.Response.WriteAsync(isMiddle && fault == ProviderFault.Malformed ? $"{piece[..^9]}\n\n" : piece, aborted);
        }
    }

    private async Task ServeAsync(HttpContext http)
    {
        var (headers, path) = (http.Request.Headers, http.Request.Path.Value!);
        var secret = $"{headers["x-api-key"]}{headers["x-goog-api-key"]}" is { Length: > 0 } own
            ? own
            : $"{headers.Authorization}".Split(' ')[^1];
        var (account, provider) = (this[secret], path.Split('/')[1]);
        if (account.Script.TryDequeue(out var scripted))
        {
            account.Received(
                http.Request.HasJsonContentType() ? (await JsonNode.ParseAsync(http.Request.Body))! : new JsonObject());
            await scripted.WriteAsync(http);
            return;
        }

        if (path.Contains("/batches", StringComparison.Ordinal) || path.Contains("/files", StringComparison.Ordinal))
        {
            await batches.ServeAsync(http, provider, account);
            return;
        }

        var request = account.Received((await JsonNode.ParseAsync(http.Request.Body, cancellationToken: http.RequestAborted))!);
        var fault = account.Faults.TryDequeue(out var next) ? next : ProviderFault.None;
        if (provider == "mistral" && (request["stream_options"] ?? request["max_completion_tokens"]) is not null)
            fault = ProviderFault.Status400;
        if (!account.Responses.HasAllReferences(request)) fault = ProviderFault.Status400;
        if (fault is >= ProviderFault.Status400 and <= ProviderFault.Status529) await RefuseAsync(http, fault, secret);
        else await AnswerAsync(http, provider, request, account, fault);
    }

    private static async Task AnswerAsync(HttpContext http, string provider, JsonNode request, Account account, ProviderFault fault)
    {
        var path = http.Request.Path.Value!;
        var answer = new FakeAnswer(provider, (string?)request["model"] ?? path.Split('/', ':')[^2], request);
        account.Charge(answer.Bill());
        await account.Gate.WaitAsync(http.RequestAborted);
        if (account.Delay > TimeSpan.Zero) await Task.Delay(account.Delay, http.RequestAborted);
        answer.HasUsage = fault != ProviderFault.NoUsage;
        answer.Input = fault switch
        {
            ProviderFault.NegativeUsage => -5,
            ProviderFault.HugeUsage => 2_000_000_000,
            ProviderFault.ExcessUsage => 100_000,
            _ => answer.Input,
        };
        var isStream = (bool?)request["stream"] ?? path.EndsWith(":streamGenerateContent", StringComparison.Ordinal);
        http.Response.ContentType = !isStream ? "application/json" : provider == "ollama" ? "application/x-ndjson" : "text/event-stream";
        if (path.EndsWith("/responses", StringComparison.Ordinal))
        {
            await WriteAsync(http, account.Responses.Answer(request, answer, isStream), fault);
            return;
        }

        var whole = !path.EndsWith("/embeddings", StringComparison.Ordinal) ? answer.Whole() : new
        {
            @object = "list",
            data = new[] { new { @object = "embedding", index = 0, embedding = (double[])[0.5, 0.25] } },
            usage = new { prompt_tokens = answer.Input },
        };
        await WriteAsync(
            http, isStream ? [.. answer.Pieces(request["stream_options"] is not null)] : [JsonSerializer.Serialize(whole)], fault);
    }

    /// <summary>What the fake knows of one secret. Thread-safe.</summary>
    internal sealed class Account
    {
        private long bill;
        private int requests;

        /// <summary>How the next requests are answered.</summary>
        public ConcurrentQueue<ProviderFault> Faults { get; } = new();

        /// <summary>
        /// The exact answers to the next requests. They come before <see cref="Faults"/>, and are not billed.
        /// </summary>
        public ConcurrentQueue<ScriptedAnswer> Script { get; } = new();

        public FakeResponses Responses { get; } = new();

        /// <summary>Answers wait for this task.</summary>
        public Task Gate { get; set; } = Task.CompletedTask;

        public TimeSpan Delay { get; set; }

        public long BillMicros => Interlocked.Read(ref bill);

        public int Requests => Volatile.Read(ref requests);

        public JsonNode? LastRequest { get; private set; }

        public void Charge(long micros) => Interlocked.Add(ref bill, micros);

        public JsonNode Received(JsonNode request)
        {
            Interlocked.Increment(ref requests);
            return LastRequest = request;
        }
    }
}
