using System.Text.Json;
using Vivim.Client;
using Vivim.Faults.Providers;
using Vivim.Protocol.V1;
using Vivim.Tests.Gateway.Ai;
using Vivim.Tests.Social.Messaging;

namespace Vivim.Tests.Agents.Assistants;

/// <summary>The chat tests share one node, one after another, each with people of its own.</summary>
[CollectionDefinition(Name)]
public sealed class ChatCollection : ICollectionFixture<ChatNode>
{
    public const string Name = "chat";
}

/// <summary>A node in its own process, with one provider key at a time.</summary>
public sealed class ChatNode : IAsyncLifetime
{
    private readonly TemporaryFolder folder = new();
    private readonly List<TestDevice> devices = [];
    private string? providerKey;

    internal AiNode Ai { get; } = new()
    {
        Settings = "genesis.block-interval = 250ms, limits.calls-per-second = 10000, ai.scale.most = 1\n"
            + "chat.ai { temperature = 0.25, max-tokens = 777 }",
    };

    internal VivimClient Client => Ai.Process.Client;

    public ValueTask InitializeAsync() => Ai.InitializeAsync();

    public async ValueTask DisposeAsync()
    {
        devices.ForEach(device => device.Dispose());
        await Ai.DisposeAsync();
        folder.Dispose();
    }

    /// <summary>One streamed answer in OpenAI's format.</summary>
    internal static ScriptedAnswer Script(string text, params (string Name, string Arguments)[] calls)
    {
        var toolCalls = calls.Select((call, index) => new
        {
            index,
            id = $"call{index}",
            function = new { name = call.Name, arguments = call.Arguments },
        });
        var delta = new { content = text, tool_calls = toolCalls };
        return ScriptedAnswer.Events(
            JsonSerializer.Serialize(new { choices = new[] { new { delta, finish_reason = "stop" } } }),
            """{"choices":[],"usage":{"prompt_tokens":100,"completion_tokens":10}}""",
            "[DONE]");
    }

    internal async Task<TestDevice> Register(long? budgetMicros = null)
    {
        var device = await TestDevice.Register(Client, folder);
        devices.Add(device);
        if (budgetMicros is not { } micros) return device;
        await Client.Chat(Ai.OperatorKey).SetBudgetAsync(new() { Person = $"{device.Did}", DailyBudgetMicros = micros });
        return device;
    }

    /// <summary>Replaces the node's provider key, and returns the fake's account of it.</summary>
    internal async Task<FakeProvider.Account> UseProvider(string provider = "openai")
    {
        if (providerKey is not null) await Ai.Keys.RevokeApiKeyAsync(new() { Name = providerKey, Reason = "next test" });
        providerKey = await Ai.AddAsync(provider);
        return Ai.AccountOf(providerKey);
    }

    /// <summary>Asks in a new thread.</summary>
    internal async Task<string> Begin(TestDevice person, string text)
    {
        var request = new SendChatMessageRequest { Thread = $"{Guid.NewGuid():n}", Text = text };
        return (await Client.Chat(person.Key).SendAsync(request)).Id;
    }

    /// <summary>Waits until no answer is running, and returns the thread's answers.</summary>
    internal async Task<List<ChatThreadMessage>> AwaitAnswers(TestDevice person, string thread)
    {
        var chat = Client.Chat(person.Key);
        await chat.WatchThreadAsync(thread, after: 0).CountAsync();
        return [.. (await chat.ReadThreadAsync(thread)).Messages.Where(message => message.Role == ChatAuthor.Assistant)];
    }

    internal async Task<List<ChatThreadMessage>> Ask(TestDevice person, string text) =>
        await AwaitAnswers(person, await Begin(person, text));
}
