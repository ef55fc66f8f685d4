using System.Text.Json;
using Vivim.Agents.Accounts;
using Vivim.Agents.Ai.Tools;
using Vivim.Agents.Definitions;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Persistence;
using Vivim.Agents.Presence;
using Vivim.Agents.Runtime;
using Vivim.Agents.SocialTools;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Extending;

/// <summary>What the agents' part lends to the accounts of extensions.</summary>
/// <param name="Defaults">The definition that an agent inherits. An account has its limits on exchanges.</param>
internal sealed record AccountServices(AgentRuntime Runtime, AgentSocialTools Tools, AgentDefinition Defaults);

/// <inheritdoc cref="IExtensionAccount"/>
internal sealed class ExtensionAccount : IExtensionAccount
{
    private readonly AgentRuntime runtime;
    private readonly Toolbox tools;
    private readonly string caller;
    private readonly string keyName;
    private volatile bool hasKey;

    public ExtensionAccount(string extension, AccountServices services)
    {
        runtime = services.Runtime;
        caller = $"the extension {extension}";
        keyName = AgentKeyTable.ExtensionPrefix + extension;
        var definition = services.Defaults with
        {
            Name = keyName,
            Behavior = keyName,
            Tools = SocialToolNames.All,
            DisplayName = extension,
            About = "An extension of its operator's node runs it.",
        };
        tools = new Toolbox(services.Tools.Bind(definition, new AgentContext(keyName, OpenKey)), runtime.Clock, runtime.Log);
    }

    public async Task<Did> GetDid(CancellationToken cancellation) =>
        ChainAccount.DeriveDid((await OpenKey(cancellation)).PublicKey);

    public Task<JsonElement> Read(string tool, object arguments, CancellationToken cancellation) =>
        tools.Require(tool).Effect == ToolEffect.None
            ? Run(tool, arguments, key: "", permit: null, cancellation)
            : throw ErrorReason.ToolForbidden.Because($"{tool} has an effect: call it with Act");

    public async Task<JsonElement> Act(string tool, object arguments, string key, CancellationToken cancellation)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        using var stop = runtime.Guard.CancelOnStop(StopGuard.Assistants, cancellation);
        try
        {
            await OpenKey(stop.Token);
            return await Run(tool, arguments, $"{keyName}/{tool}/{key}", Permit, stop.Token);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested && !cancellation.IsCancellationRequested)
        {
            throw ErrorReason.AgentsStopped.Because();
        }

        async Task Permit()
        {
            await runtime.Guard.RequireNoStop(isProgram: false, stop.Token);
            await Log(tool, key);
        }
    }

    private async Task<JsonElement> Run(
        string tool, object arguments, string key, Func<Task>? permit, CancellationToken cancellation)
    {
        var request = new RunToolRequest { Tool = tool, Arguments = JsonSerializer.Serialize(arguments) };
        var job = new ToolJob { Request = request, Granted = { tool }, Caller = caller };
        return JsonElement.Parse(await tools.Run(job, key, cancellation, permit));
    }

    /// <summary>The log leaves out the arguments, which may be a private message.</summary>
    private Task Log(string tool, string key) => runtime.Store.Write(tables =>
    {
        // Checked under the log's lock, so that no act is logged after a stop.
        tables.Agents.RequireNoStop();
        var detail = $"{tool}, with the key {PrintableText.Of(key, 200)}";
        tables.Log.Append(new() { Kind = DecisionLogKind.ExtensionAct, By = caller, Detail = detail });
    });

    private async Task<SigningKey> OpenKey(CancellationToken cancellation)
    {
        if (!hasKey) await runtime.Keys.EnsureCreated(keyName, cancellation);
        hasKey = true;
        return await runtime.Keys.Open(keyName, cancellation);
    }
}
