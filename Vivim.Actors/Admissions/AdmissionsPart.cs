using System.Runtime.CompilerServices;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Storage.Tables;

namespace Vivim.Actors.Admissions;

/// <summary>The part of a node that offers the <see cref="AdmissionRegistry"/>.</summary>
public sealed class AdmissionsPart : INodePart
{
    /// <inheritdoc/>
    public PartDeclaration Declaration { get; } = new("admissions")
    {
        Files = [AdmissionFile.Declaration],
        SharedSchemas = [AdmissionTable.SharedSchema],
    };

    /// <summary>The part has no settings.</summary>
    public void CheckSettings(SettingsReader settings)
    {
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<NodeStage> Start(PartContext node, [EnumeratorCancellation] CancellationToken cancellation)
    {
        yield return NodeStage.Stores;
        var table = new AdmissionTable(node.Own(OpenDatabase(node)));
        node.Offers.Add(node.Own(new AdmissionRegistry(table, node.Clock)));
        node.Backup.LeaveOut("the admissions of operators' browsers, which could revive revoked rights");
    }

    private static SqlDatabase OpenDatabase(PartContext node)
    {
        if (node.Database is DatabaseSettings.PostgreSql shared)
            return new SharedDatabase(shared.ConnectionString, AdmissionTable.SharedSchema);

        var path = node.Folder.PathOf(AdmissionFile.Declaration);
        node.Databases.Add(path);
        return new AdmissionFile(path);
    }
}
