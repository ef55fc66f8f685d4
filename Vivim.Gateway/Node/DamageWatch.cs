using Vivim.Ledger.Storage;
using Vivim.Storage.Sqlite;

namespace Vivim.Gateway.Node;

/// <summary>
/// Tells the operator of a damaged file of this node as soon as somebody has read it. The node goes on without old blocks. It ends where
/// any other file is damaged: it could lose what it has acknowledged, or sign what it must not.
/// </summary>
internal sealed class DamageWatch : IDisposable
{
    private readonly string folder;
    private readonly NodeData data;
    private readonly ILogger log;
    private readonly Action<string> onFault;

    /// <param name="folder">The node's data folder.</param>
    /// <param name="onFault">Ends the node.</param>
    public DamageWatch(string folder, NodeData data, ILogger log, Action<string> onFault)
    {
        this.folder = Path.GetFullPath(folder);
        this.data = data;
        this.log = log;
        this.onFault = onFault;
        DataDamage.Watch(Tell);
    }

    public void Dispose() => DataDamage.Unwatch(Tell);

    private void Tell(DataDamagedException damage)
    {
        if (!DataDamage.In(folder).Contains(damage)) return;
        log.LogError("{Damage}", data.Describe(damage));
        if (data.IsFatal(damage)) onFault(data.Describe(damage));
    }
}
