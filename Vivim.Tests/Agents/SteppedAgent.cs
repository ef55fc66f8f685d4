using System.Text.Json;
using Vivim.Agents.Accounts;
using Vivim.Agents.Ai.Tools;
using Vivim.Extensions;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents;

/// <summary>Drives a behavior step by step, so that a test can repeat its calls as a crash would.</summary>
internal sealed class SteppedAgent(AgentBehavior behavior, Func<AgentContext, IEnumerable<Tool>> createTools, SigningKey key)
{
    private readonly AgentContext context = new("stepped", _ => Task.FromResult(key));
    private string cursor = "";

    public Did Did => ChainAccount.DeriveDid(key.PublicKey);

    /// <summary>Observes until a task of a capability appears, and returns what the rules propose.</summary>
    public async Task<ToolCall?> AwaitCallAsync(string capability)
    {
        var task = await Eventually.ValueAsync(
            ObserveAsync, found => found is not null, _ => $"no {capability} at {cursor}");
        return Assert.Single(await behavior.Decide(context, task!, default)).Call;

        async Task<AgentTask?> ObserveAsync()
        {
            var observation = await behavior.Observe(context, cursor, default);
            cursor = observation.Cursor;
            return observation.Tasks.FirstOrDefault(found => found.Capability == capability);
        }
    }

    /// <returns>The call that undoes it.</returns>
    public async Task<ToolCall?> RunTwiceAsync(ToolCall? call)
    {
        Assert.NotNull(call);
        var tool = createTools(context).Single(one => one.Name == call.Tool);
        var arguments = JsonElement.Parse(call.Arguments);
        Assert.True(ToolJson.Compile(tool.Arguments).Evaluate(arguments).IsValid, call.Arguments);
        var result = await tool.Run(arguments, "key", default);
        Assert.Equal(result, await tool.Run(arguments, "key", default));
        return tool.Undo?.Invoke(arguments, JsonElement.Parse(result));
    }
}
