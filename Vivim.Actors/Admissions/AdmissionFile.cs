using Vivim.Storage.Schemas;
using Vivim.Storage.Tables;

namespace Vivim.Actors.Admissions;

/// <summary>A lone node's file of admissions.</summary>
internal sealed class AdmissionFile(string path) : FileDatabase(path, AdmissionTable.Schema)
{
    public static readonly DatabaseFile Declaration = new("admissions.db", AdmissionTable.Schema)
    {
        Remedy = "remove it with its -wal and -shm files, and admit the operators' browsers again",
    };
}
