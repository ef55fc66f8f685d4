using System.Data.Common;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Parts;
using Vivim.Agents.Catalog;
using Vivim.Agents.Decisions;
using Vivim.Agents.Definitions;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Runtime;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Oversight;

/// <summary>
/// Shows, starts and stops the cluster's agents, as agents.proto describes. No method needs an agent's actor, so a
/// stuck agent cannot resist. <c>by</c> is the calling operator's DID. Thread-safe.
/// </summary>
public sealed class AgentControl : IEmergencyStop
{
    /// <summary>A database that hangs must not keep a stop from the running calls.</summary>
    private static readonly TimeSpan CommitTimeout = TimeSpan.FromSeconds(5);

    private readonly AgentRuntime runtime;
    private readonly DefinitionWatch watch;
    private readonly AgentDescriber describer;

    internal AgentControl(AgentRuntime runtime, DefinitionWatch watch, AgentDescriber describer)
    {
        this.runtime = runtime;
        this.watch = watch;
        this.describer = describer;
    }

    /// <summary>Lists the defined agents.</summary>
    public async Task<ListAgentsResponse> List(CancellationToken cancellation)
    {
        await watch.Refresh(cancellation);
        var stop = await runtime.Store.Read(tables => tables.Agents.ReadStop(), cancellation);
        var list = new ListAgentsResponse { Stop = stop };
        foreach (var agent in runtime.Registry.All) list.Agents.Add(await describer.Describe(agent, cancellation));
        foreach (var (name, fault) in await ListAbsent(cancellation))
        {
            list.Agents.Add(await describer.DescribeFaulty(name, fault, cancellation));
        }

        return list;
    }

    /// <summary>Shows one agent.</summary>
    public async Task<Agent> Get(string name, CancellationToken cancellation)
    {
        await watch.Refresh(cancellation);
        return (await ListAbsent(cancellation)).TryGetValue(name, out var fault)
            ? await describer.DescribeFaulty(name, fault, cancellation)
            : await describer.Describe(runtime.Registry.Require(name), cancellation);
    }

    /// <summary>Starts an agent, and gives it an identity and a profile if it lacks them.</summary>
    public async Task<Agent> Start(string name, string by, CancellationToken cancellation)
    {
        await runtime.Guard.StorePending();
        await watch.Refresh(cancellation);
        runtime.Registry.Require(name);
        await runtime.Keys.EnsureCreated(name, cancellation);
        await runtime.Store.Write(tables =>
        {
            tables.Agents.RequireNoStop();
            if (tables.Agents.Get(name) is { Running: true, IsAutomatic: false }) return;
            tables.Agents.Update(name, record =>
            {
                record.Running = true;
                record.Owner = by;
                record.StartedMs = runtime.Clock.GetUtcNow().ToUnixTimeMilliseconds();
            });
            var identity = $"as {AgentKeys.FindDid(tables, name)}";
            tables.Log.Append(new() { Kind = DecisionLogKind.AgentStarted, Agent = name, By = by, Detail = identity });
            tables.Agents.EndAutomatic(name);
        });
        await watch.Refresh(cancellation);
        runtime.Region.Wake(name);
        return await describer.DescribeOnceNamed(runtime.Registry.Require(name), cancellation);
    }

    /// <summary>Stops an agent, and returns once it can begin no call.</summary>
    public async Task<Agent> Stop(StopAgentRequest request, string by, CancellationToken cancellation)
    {
        if (AgentDefinition.IsDelegate(request.Name)) return await RevokeGrant(request, by, cancellation);
        var name = request.Name;

        // Stopping a known agent must not wait for the database.
        if (runtime.Registry.Find(name) is null) await Get(name, cancellation);
        var order = new PendingStop { Agent = name, By = by, Reason = Shorten(request.Reason) };
        await AwaitCommit(runtime.Store.Write(tables => tables.Agents.Stop(name, by, order.Reason)), order);
        if (runtime.Registry.Find(name) is not null) runtime.Region.Wake(name);
        await runtime.Guard.Enforce(name, cancellation);
        return await Get(name, cancellation);
    }

    /// <summary>Begins the emergency stop, and returns once nobody whom it covers can begin a call.</summary>
    public async Task<EmergencyStop> StopAll(StopAllAgentsRequest request, string by, CancellationToken cancellation)
    {
        var order = new PendingStop { By = by, Reason = Shorten(request.Reason), IncludesPrograms = request.IncludePrograms };
        var commit = runtime.Store.Write(
            tables => tables.Agents.SetStop(isStopped: true, by, order.Reason, order.IncludesPrograms));
        await AwaitCommit(commit, order);
        var stop = await commit;
        await Task.WhenAll(
            runtime.Guard.Enforce(agent: "", cancellation),
            stop.IncludesPrograms ? runtime.Guard.Enforce(StopGuard.Programs, cancellation) : Task.CompletedTask);
        return stop;
    }

    /// <inheritdoc/>
    public async Task<bool> StopOnce(string reason, string by, long orderedMs, CancellationToken cancellation)
    {
        var isSet = await runtime.Store.Write(tables =>
        {
            var last = tables.Agents.ReadStop();
            if (last.Stopped || last.AtMs >= orderedMs) return false;
            tables.Agents.SetStop(isStopped: true, by, Shorten(reason));
            return true;
        });
        if (isSet) await runtime.Guard.Enforce(agent: "", cancellation);
        return isSet;
    }

    /// <summary>Ends the emergency stop, if it holds.</summary>
    public async Task<EmergencyStop> Resume(string by)
    {
        await runtime.Guard.StorePending();
        var stop = await runtime.Store.Write(tables =>
            tables.Agents.ReadStop() is { Stopped: false } ended ? ended : tables.Agents.SetStop(isStopped: false, by, reason: ""));
        runtime.Log.LogInformation("{Operator} has resumed the agents", by);
        return stop;
    }

    /// <summary>A stop that the database does not take holds all the same. It is not durable, so it is not acknowledged.</summary>
    private async Task AwaitCommit(Task commit, PendingStop order)
    {
        order.AtMs = runtime.Clock.GetUtcNow().ToUnixTimeMilliseconds();
        try
        {
            await commit.WaitAsync(CommitTimeout, runtime.Clock);
        }
        catch (Exception e) when (e is DbException or TimeoutException)
        {
            runtime.Log.LogWarning("the stop by {Operator} holds, but is not stored yet: {Cause}", order.By, e.Message);
            await runtime.Guard.EnforcePending(order);
            throw ErrorReason.DatabaseUnavailable.Because(
                "the stop holds on the nodes that can be reached, and they store it when the database is back. "
                + "If they all restart before that, it is lost: repeat it until it succeeds");
        }
    }

    /// <summary>Only a grant's owner could start its delegate again, so stopping one revokes the grant.</summary>
    private async Task<Agent> RevokeGrant(StopAgentRequest request, string by, CancellationToken cancellation)
    {
        var id = RequestFields.ValidateName("agent", request.Name);
        var grant = await runtime.Store.Write(tables =>
        {
            var record = tables.Grants.Find(id)
                ?? throw ErrorReason.AgentUnknown.Because($"there is no agent or grant {id}");
            if (record.Grant.State == GrantState.Active)
            {
                tables.Grants.End(record, GrantState.Revoked, by, Shorten(request.Reason));
            }

            return record.Grant;
        });
        await runtime.Guard.Enforce(id, cancellation);
        return new Agent { Name = id, Did = grant.Device, Owner = grant.Owner, Level = grant.Level };
    }

    /// <summary>A stop is never refused for the length of its reason.</summary>
    private static string Shorten(string reason) => PrintableText.Of(reason, DecisionCore.MaxTextLength);

    /// <summary>Lists the agents that cannot run on this node, with the causes. An operator can still see and stop them here.</summary>
    private async Task<IReadOnlyDictionary<string, string>> ListAbsent(CancellationToken cancellation)
    {
        var registry = runtime.Registry;
        if (!registry.LacksExtension()) return registry.Faults;
        var records = await runtime.Store.Read(tables => tables.Agents.List(), cancellation);
        var elsewhere = records
            .Where(record => (record.Running || record.WasStopped) && !AgentDefinition.IsDelegate(record.Name))
            .Where(record => registry.Find(record.Name) is null)
            .Select(record => KeyValuePair.Create(
                record.Name, $"{runtime.NodeName} does not know {record.Name}: ask a node that has its extension"));
        return registry.Faults.UnionBy(elsewhere, absent => absent.Key).ToDictionary();
    }
}
