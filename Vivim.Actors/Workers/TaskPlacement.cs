using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Vivim.Protocol;

namespace Vivim.Actors.Workers;

/// <summary>
/// Assigns a task to a worker of a scalable type by the task's id. It uses jump consistent hashing (Lamping and Veach 2014, figure 1).
/// A new worker takes an even share from the existing workers, and no id moves between existing workers.
/// </summary>
[Deterministic]
public static class TaskPlacement
{
    /// <summary>Returns the task's partition for the given number of workers, counted from 0.</summary>
    public static int Of(string taskId, int workers)
    {
        Span<byte> digest = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(Encoding.UTF8.GetBytes(taskId), digest);
        return Of(BinaryPrimitives.ReadUInt64LittleEndian(digest), workers);
    }

    /// <summary>The partition of a key, from 0.</summary>
    public static int Of(ulong key, int workers)
    {
        long place = -1;
        for (long next = 0; next < workers;)
        {
            place = next;
            key = unchecked((key * 2_862_933_555_777_941_757) + 1);
            next = (long)((place + 1) * ((1L << 31) / (double)((key >> 33) + 1)));
        }

        return (int)place;
    }

    /// <summary>
    /// Returns every partition that the task could have had with up to this many workers.
    /// The list grows roughly logarithmically with the number of workers.
    /// </summary>
    public static IReadOnlyList<int> Ever(string taskId, int workers) =>
        [.. Enumerable.Range(1, workers).Select(count => Of(taskId, count)).Distinct()];
}
