using Microsoft.Extensions.Logging;
using Vivim.Agents.Ai.Secrets;
using Vivim.Agents.Ai.Stores;
using Vivim.Agents.Forms.V1;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.ToolServers;

/// <summary>
/// Administers the cluster's tool servers, as ai.proto describes. <c>by</c> is the calling operator's DID.
/// Each method throws <see cref="CallRefusedException"/> with a reason of docs/reference/errors.md. Thread-safe.
/// </summary>
public sealed class ToolServerControl
{
    /// <summary>Every node asks every server for its tools.</summary>
    private const int MaxServers = 32;

    private readonly AiStores stores;
    private readonly MasterKeys masterKeys;
    private readonly ServerWatch watch;
    private readonly ToolShelf tools;
    private readonly TimeProvider clock;
    private readonly ILogger log;

    internal ToolServerControl(
        AiStores stores, MasterKeys masterKeys, ServerWatch watch, ToolShelf tools, TimeProvider clock, ILogger log)
    {
        this.stores = stores;
        this.masterKeys = masterKeys;
        this.watch = watch;
        this.tools = tools;
        this.clock = clock;
        this.log = log;
    }

    /// <summary>Adds a server that answers, or replaces its secret and its settings.</summary>
    public async Task<ToolServer> Add(AddToolServerRequest request, string by, CancellationToken cancellation)
    {
        var server = ServerForm.Read(request);
        var secret = server.HasSecret ? masterKeys.Seal(ServerForm.CreateBinding(server), request.Secret) : null;
        var record = new ToolServerRecord { Server = server, Secret = secret };
        await ListShown(record, cancellation);
        await Save(all => [Merge(all, record)], cancellation);
        log.LogInformation("{By} has added the tool server {Server} at {Address}", by, server.Name, server.Address);
        return await Get(server.Name, cancellation);
    }

    /// <summary>Lists the servers as this node has last seen them. Only <see cref="Get"/> has descriptions and schemas.</summary>
    public async Task<IReadOnlyList<ToolServer>> List(CancellationToken cancellation)
    {
        await watch.Refresh(cancellation);
        var servers = watch.Servers.Values.Select(Describe).ToList();
        foreach (var tool in servers.SelectMany(server => server.Tools))
        {
            tool.Description = "";
            tool.ArgumentsSchema = "";
            tool.ResultSchema = "";
        }

        return servers;
    }

    /// <summary>Asks a server for its tools, and describes it.</summary>
    public async Task<ToolServer> Get(string name, CancellationToken cancellation)
    {
        await watch.Refresh(cancellation);
        await watch.Look([Require(name)], cancellation);
        return Describe(Require(name));
    }

    /// <summary>Deletes a server with its secret and its approvals.</summary>
    public async Task Remove(string name, string by, CancellationToken cancellation)
    {
        if (!ServerToolName.IsServer(name) || !await stores.Run(() => stores.ToolServers.Delete(name), cancellation))
        {
            throw RefuseUnknown(name);
        }

        await watch.Refresh(cancellation);
        log.LogInformation("{By} has removed the tool server {Server}", by, name);
    }

    /// <summary>Approves a tool, if its server still shows what the operator has read.</summary>
    public async Task<ServerTool> Approve(ApproveServerToolRequest request, string by, CancellationToken cancellation)
    {
        await watch.Refresh(cancellation);
        var asked = Require(request.Server).Record;
        var tool = ApprovalCore.RequireShown(await ListShown(asked, cancellation), request.Tool, request.Hash);
        if (tools.IsOwn(tool.Name)) throw ErrorReason.InvalidArgument.Because($"the node has a tool {tool.Name} of its own");
        var approval = new ServerToolApproval
        {
            Effect = request.Effect == ToolEffect.Unspecified ? ToolEffect.Irreversible : request.Effect,
            IsForAssistants = request.IsForAssistants,
            By = by,
            AtMs = clock.GetUtcNow().ToUnixTimeMilliseconds(),
        };
        await Change(asked.Server, server => ApprovalCore.Approve(server, tool, approval), cancellation);
        log.LogInformation(
            "{By} has approved the tool {Tool} with the hash {Hash} and the effect {Effect}",
            by, tool.Name, tool.Hash, KebabCase.Of($"{approval.Effect}"));
        return new ServerTool(tool) { State = ServerToolState.Approved, Approval = approval };
    }

    /// <summary>Takes a tool's approval back.</summary>
    public async Task Withdraw(WithdrawServerToolRequest request, string by, CancellationToken cancellation)
    {
        await watch.Refresh(cancellation);
        await Change(Require(request.Server).Record.Server, RemoveApproval, cancellation);
        log.LogInformation("{By} has withdrawn the approval of the tool {Tool}", by, request.Tool);

        void RemoveApproval(ToolServer server) => server.Tools.Remove(
            server.Tools.FirstOrDefault(tool => tool.Name == request.Tool) ?? throw ErrorReason.ToolForbidden.Because(
                $"{server.Name} has no approved tool {PrintableText.Of(request.Tool, Tool.MaxNameLength)}"));
    }

    /// <summary>Seals all secrets under the first master key, or none.</summary>
    internal Task Reseal() => Save(
        all => all.Where(record => record.Secret is not null).Select(record => new ToolServerRecord(record)
        {
            Secret = masterKeys.Reseal(ServerForm.CreateBinding(record.Server), record.Secret),
        }),
        CancellationToken.None);

    /// <summary>Approvals were given for an address, so they stay only with it.</summary>
    private static ToolServerRecord Merge(List<ToolServerRecord> all, ToolServerRecord added)
    {
        if (all.Find(record => record.Server.Name == added.Server.Name)?.Server is not { } former)
        {
            return all.Count < MaxServers
                ? added
                : throw ErrorReason.AiLimited.Because($"a cluster has at most {MaxServers} tool servers");
        }

        return former.Address == added.Server.Address
            ? new ToolServerRecord(added) { Server = new ToolServer(added.Server) { Tools = { former.Tools } } }
            : throw ErrorReason.InvalidArgument.Because($"{former.Name} has the address {former.Address}: remove it first");
    }

    private static ToolServer Describe(KnownServer known)
    {
        var server = new ToolServer(known.Record.Server) { Problem = known.Problem };
        server.Tools.Clear();
        server.Tools.AddRange(known.ListTools().Select(tool => tool.Clone()));
        return server;
    }

    private static CallRefusedException RefuseUnknown(string name) => ErrorReason.AiRecordUnknown.Because(
        $"there is no tool server {PrintableText.Of(name, Tool.MaxNameLength)}; see: vivim ai servers list");

    private KnownServer Require(string name) => watch.Servers.GetValueOrDefault(name) ?? throw RefuseUnknown(name);

    private async Task<List<ServerTool>> ListShown(ToolServerRecord record, CancellationToken cancellation)
    {
        var (session, shown) = await watch.Open(record, cancellation);
        await session.DisposeAsync();
        return shown;
    }

    private Task Change(ToolServer asked, Action<ToolServer> change, CancellationToken cancellation) => Save(
        all =>
        {
            var record = all.Find(one => one.Server.Name == asked.Name && one.Server.Address == asked.Address)
                ?? throw RefuseUnknown(asked.Name);
            change(record.Server);
            return [record];
        },
        cancellation);

    private async Task Save(Func<List<ToolServerRecord>, IEnumerable<ToolServerRecord>> change, CancellationToken cancellation)
    {
        await stores.Run(() => stores.ToolServers.Save(change), cancellation);
        await watch.Refresh(cancellation);
    }
}
