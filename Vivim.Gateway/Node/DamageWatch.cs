using Vivim.Actors.Parts;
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
    private readonly ILogger log;
    private readonly Action<string> onFault;

    /// <param name="folder">The node's data folder.</param>
    /// <param name="onFault">Ends the node.</param>
    public DamageWatch(string folder, ILogger log, Action<string> onFault)
    {
        this.folder = Path.GetFullPath(folder);
        this.log = log;
        this.onFault = onFault;
        DataDamage.Watch(Tell);
    }

    /// <summary>What an operator reads of a damage.</summary>
    public static string Describe(DataDamagedException damage) => $"{damage.Message}: {FileRemedy.Of(damage.File)}";

    public void Dispose() => DataDamage.Unwatch(Tell);

    private void Tell(DataDamagedException damage)
    {
        if (!DataDamage.In(folder).Contains(damage)) return;
        log.LogError("{Damage}", Describe(damage));
        if (Path.GetFileName(damage.File) != "chain.db") onFault(Describe(damage));
    }
}
