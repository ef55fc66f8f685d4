using Vivim.Actors.Settings;
using Vivim.Agents.Catalog;
using Vivim.Agents.Decisions;
using Vivim.Agents.Definitions;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Persistence;
using Vivim.Agents.Runtime;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Oversight;

/// <summary>
/// Defines, changes and removes agents while the cluster runs, as agents.proto describes.
/// <c>by</c> is the calling operator's DID. Thread-safe.
/// </summary>
public sealed class AgentDefinitions
{
    /// <summary>The most stored definitions. Every node reads them each second.</summary>
    private const int MaxStored = 100;

    private const string RemovalReason = "the agent is removed";

    private readonly AgentRuntime runtime;
    private readonly DefinitionWatch watch;
    private readonly AgentDescriber describer;

    internal AgentDefinitions(AgentRuntime runtime, DefinitionWatch watch, AgentDescriber describer)
    {
        this.runtime = runtime;
        this.watch = watch;
        this.describer = describer;
    }

    /// <summary>Stores the given settings of an agent, and leaves its others as they are.</summary>
    public async Task<Agent> Define(DefineAgentRequest request, string by, CancellationToken cancellation)
    {
        RequestFields.ValidateName("name", request.Name);
        await watch.Refresh(cancellation);
        await runtime.Store.Write(tables =>
        {
            var record = tables.Agents.Get(request.Name);
            var definition = Merge(record.Definition, request);
            if (definition.Equals(record.Definition)) return;
            if (record.Definition is null && tables.Agents.List().Count(other => other.Definition is not null) >= MaxStored)
            {
                throw ErrorReason.InvalidArgument.Because($"a cluster stores at most {MaxStored} definitions: remove one");
            }

            Store(tables, request.Name, definition, by);
        });
        await Announce(request.Name, cancellation);
        return await describer.DescribeOnceNamed(runtime.Registry.Require(request.Name), cancellation);
    }

    /// <summary>Deletes a stored definition. That ends the agent, unless the node's settings define it too.</summary>
    public async Task<RemoveAgentResponse> Remove(string name, string by, CancellationToken cancellation)
    {
        RequestFields.ValidateName("name", name);
        var isConfigured = watch.IsConfigured(name);
        var wasStopped = await runtime.Store.Write(tables =>
        {
            var record = tables.Agents.Get(name);
            if (record.Definition is null)
            {
                throw ErrorReason.AgentUnknown.Because(isConfigured
                    ? $"only the node's settings define {name}: stop it, or delete its section there"
                    : $"no definition of an agent {name} is stored");
            }

            if (!isConfigured) End(tables, name, by);
            Store(tables, name, definition: null, by);
            return record.Running && !isConfigured;
        });
        await Announce(name, cancellation);
        if (wasStopped) await runtime.Guard.Enforce(name, cancellation);
        var left = runtime.Registry.Find(name);
        return new RemoveAgentResponse { Agent = left is null ? null : await describer.Describe(left, cancellation) };
    }

    private static StoredDefinition Merge(StoredDefinition? present, DefineAgentRequest request)
    {
        var merged = present?.Clone() ?? new StoredDefinition();
        foreach (var setting in request.Unset) merged.Settings.Remove(setting);
        merged.Settings.MergeFrom(request.Settings);
        return merged;
    }

    /// <summary>Stops an agent, and drops its waiting work. Its key, log and notes stay.</summary>
    private static void End(AgentTables tables, string name, string by)
    {
        tables.Agents.Stop(name, by, RemovalReason);
        foreach (var decision in tables.Decisions.ListOpen(name).Where(decision => decision.IsPending()))
        {
            decision.Deny(RemovalReason);
            tables.Decisions.Save(decision, by);
        }
    }

    private static string Describe(StoredDefinition? definition) => string.Join(
        ", ",
        (definition?.Settings ?? [])
            .OrderBy(setting => setting.Key, StringComparer.Ordinal)
            .Select(setting => $"{setting.Key} = \"{PrintableText.Of(setting.Value)}\""));

    /// <summary>Validates and logs a definition. Its new revision fences the agent's running incarnation.</summary>
    private void Store(AgentTables tables, string name, StoredDefinition? definition, string by)
    {
        var isDefined = definition is not null || watch.IsConfigured(name);
        var behavior = isDefined ? Validate(new AgentRecord { Name = name, Definition = definition }).Behavior : null;

        // No behavior can go on with another's work.
        var startsAfresh = runtime.Registry.Find(name) is { } former && former.Definition.Behavior != behavior;
        if (startsAfresh || !isDefined) tables.Transcripts.DeleteAll(name);
        tables.Log.Append(new()
        {
            Kind = definition is null ? DecisionLogKind.AgentRemoved : DecisionLogKind.AgentDefined,
            Agent = name,
            By = by,
            Detail = Describe(definition),
        });
        tables.Agents.Update(name, record =>
        {
            record.Definition = definition;
            record.Revision = tables.Log.Head.Sequence;
            if (startsAfresh) record.Cursor = "";
        });
    }

    private AgentDefinition Validate(AgentRecord record)
    {
        try
        {
            return watch.Create(record).Definition;
        }
        catch (SettingsException e)
        {
            throw ErrorReason.InvalidArgument.Because(e.Message);
        }
    }

    /// <summary>Applies a change here, and tells the running actor. Other nodes find it within a second.</summary>
    private async Task Announce(string name, CancellationToken cancellation)
    {
        await watch.Refresh(cancellation);
        if (await runtime.Store.Read(tables => tables.Agents.Get(name).Running, cancellation)) runtime.Region.Wake(name);
    }
}
