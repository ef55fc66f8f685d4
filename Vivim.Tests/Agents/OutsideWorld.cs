using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents;

/// <summary>
/// A server that counts the effects of sandboxed tools on named doors, and plays a scripted OpenAI model.
/// </summary>
internal sealed class OutsideWorld(WebApplication server) : IAsyncDisposable
{
    private readonly TemporaryFolder folder = new();
    private readonly ConcurrentQueue<Effect> effects = new();
    private readonly ConcurrentDictionary<string, TaskCompletionSource> held = new();

    public string Tools => folder.PathOf("");

    /// <summary>
    /// The model's next answers, each a call as TOOL ARGUMENTS. When it is empty, the model answers with text.
    /// </summary>
    public ConcurrentQueue<string> Script { get; } = new();

    /// <summary>If set, the model answers with this status alone.</summary>
    public HttpStatusCode? Outage { get; set; }

    /// <summary>If set, it takes the script's place: it reads a request, and returns a call, or null for text.</summary>
    public Func<ModelRequest, string?>? Model { get; set; }

    public ConcurrentQueue<JsonNode> Prompts { get; } = new();

    /// <summary>The doors whose caller has gone while they were held.</summary>
    public ConcurrentQueue<string> Abandoned { get; } = new();

    public CreateApiKeyRequest ProviderKey => new()
    {
        Key = new() { Name = "scripted", Provider = "openai", Address = $"{server.Urls.Single()}/v1", AllowsPrivateAddress = true },
        Secret = "sk-scripted",
    };

    public static async Task<OutsideWorld> StartAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        var server = builder.Build();
        var world = new OutsideWorld(server);
        server.MapPost("/tools/{tool}", world.RunTool);
        server.MapPost("/v1/chat/completions", world.Answer);
        await server.StartAsync();
        if (!OperatingSystem.IsWindows())
        {
            new DirectoryInfo(world.Tools).UnixFileMode |= UnixFileMode.OtherRead | UnixFileMode.OtherExecute;
        }

        world.AddTool("lock", "reversible", undo: "unlock");
        world.AddTool("unlock", "reversible", undo: "lock");
        world.AddTool("demolish", "irreversible");
        world.AddTool("paint", "compensable", idempotent: true);
        return world;
    }

    public static string Call(string tool, string door) => $$"""{{tool}} {"door":"{{door}}"}""";

    /// <summary>The tools that have run on a door, in order.</summary>
    public List<string> ListEffects(string door) =>
        [.. effects.Where(effect => effect.Door == door).Select(effect => effect.Tool)];

    public List<string> ListKeys(string door) =>
        [.. effects.Where(effect => effect.Door == door).Select(effect => effect.Key)];

    public Task AwaitEffect(string door) => Eventually.Async(() => Task.FromResult(ListEffects(door).Count > 0));

    /// <summary>Calls on a door take effect, but do not return before the result is completed.</summary>
    public TaskCompletionSource Hold(string door) => held.GetOrAdd(door, _ => new());

    public async ValueTask DisposeAsync()
    {
        await server.DisposeAsync();
        folder.Dispose();
    }

    private void AddTool(string name, string effect, string undo = "", bool idempotent = false)
    {
        string[] command = ["/usr/bin/curl", "-fsS", "--json", "@-", $"{server.Urls.Single()}/tools/{name}"];
        var arguments = JsonNode.Parse(
            """{"type":"object","properties":{"door":{"type":"string"}},"required":["door"],"additionalProperties":false}""");
        var tool =
            new { description = name, command, arguments, network = true, timeoutMs = 120_000, effect, undo, idempotent };
        File.WriteAllText(folder.PathOf($"{name}.json"), JsonSerializer.Serialize(tool));
    }

    private async Task<IResult> RunTool(string tool, JsonObject input, CancellationToken aborted)
    {
        var door = $"{input["arguments"]!["door"]}";
        effects.Enqueue(new Effect(tool, door, $"{input["idempotencyKey"]}"));
        if (held.TryGetValue(door, out var hold))
        {
            await hold.Task.WaitAsync(aborted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!hold.Task.IsCompleted) Abandoned.Enqueue(door);
        }

        var fails = door.StartsWith("fails-once", StringComparison.Ordinal) && ListEffects(door).Count == 1;
        return fails ? Results.InternalServerError() : Results.Json(new { door });
    }

    private IResult Answer(JsonObject request)
    {
        Prompts.Enqueue(request);
        if (Outage is { } status) return Results.StatusCode((int)status);
        var line = Model?.Invoke(new ModelRequest(request));
        if (Model is null) Script.TryDequeue(out line);
        var message = new JsonObject { ["role"] = "assistant", ["content"] = "all is well" };
        if (line?.Split(' ', 2) is [var name, var arguments])
        {
            var call = new { index = 0, id = $"call{Prompts.Count}", type = "function", function = new { name, arguments } };
            message["tool_calls"] = new JsonArray(JsonSerializer.SerializeToNode(call));
        }

        var isStream = (bool?)request["stream"] == true;
        var choice = new JsonObject
        {
            ["index"] = 0,
            [isStream ? "delta" : "message"] = message,
            ["finish_reason"] = line is null ? "stop" : "tool_calls",
        };
        var answer = JsonSerializer.Serialize(new
        {
            id = "c1",
            @object = isStream ? "chat.completion.chunk" : "chat.completion",
            created = 1,
            model = $"{request["model"]}",
            choices = new[] { choice },
            usage = new { prompt_tokens = 100, completion_tokens = 10, total_tokens = 110 },
        });
        return isStream
            ? Results.Text($"data: {answer}\n\ndata: [DONE]\n\n", "text/event-stream")
            : Results.Text(answer, "application/json");
    }

    private sealed record Effect(string Tool, string Door, string Key);
}
