using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Vivim.Storage.Backups;

namespace Vivim.Benchmarks.Drills;

/// <summary>Makes backups overdue. No setting can, because the schedule must come before <c>old-after</c>.</summary>
internal static class OldBackups
{
    /// <summary>Dates all backups in a directory to 1970.</summary>
    public static void Backdate(string directory)
    {
        foreach (var backup in Directory.GetDirectories(directory, "*Z"))
        {
            var manifest = Path.Combine(backup, BackupFolder.ManifestFile);
            var fields = JsonNode.Parse(File.ReadAllText(manifest))!;
            fields["madeAt"] = 1;
            File.WriteAllText(manifest, fields.ToJsonString());
            var hash = Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(manifest)));
            File.WriteAllText(Path.Combine(backup, BackupFolder.ManifestHashFile), $"{hash}  {BackupFolder.ManifestFile}\n");
        }
    }
}
