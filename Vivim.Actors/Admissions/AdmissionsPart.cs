using System.Runtime.CompilerServices;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;

namespace Vivim.Actors.Admissions;

/// <summary>The part of a node that offers the <see cref="AdmissionRegistry"/>.</summary>
public sealed class AdmissionsPart : INodePart
{
    /// <inheritdoc/>
    public PartDeclaration Declaration { get; } = new("admissions")
    {
        Tables = AdmissionTable.Tables,
    };

    /// <summary>The part has no settings.</summary>
    public void CheckSettings(SettingsReader settings)
    {
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<NodeStage> Start(PartContext node, [EnumeratorCancellation] CancellationToken cancellation)
    {
        yield return NodeStage.Stores;
        node.Offers.Add(new AdmissionRegistry(node.Tables.Open(AdmissionTable.Tables), node.Clock));
        node.Backup.LeaveOut("the admissions of operators' browsers, which could revive revoked rights");
    }
}
