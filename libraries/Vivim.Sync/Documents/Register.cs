using System.Text;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;

namespace Vivim.Sync.Documents;

/// <summary>
/// The state of one entry: a multi-value register. It remembers the replaced ids, so a write may arrive after its
/// successor. Merging is commutative, associative and idempotent.
/// </summary>
[Deterministic]
public sealed class Register
{
    private readonly SortedSet<Hash256> replaced;

    private Register(IEnumerable<Write> writes, IEnumerable<Hash256> replaced)
    {
        this.replaced = [.. replaced];
        Live = [.. writes.ExceptBy(this.replaced, write => write.Id).OrderBy(write => write.Id)];
    }

    /// <summary>The state of an entry that nobody has written.</summary>
    public static Register Empty { get; } = new([], []);

    /// <summary>The writes that none replaces, by id.</summary>
    public IReadOnlyList<Write> Live { get; }

    /// <summary>The state that one operation makes.</summary>
    public static Register Of(Write write, IEnumerable<Hash256> replaces) => new([write], replaces);

    /// <summary>Joins states of one entry.</summary>
    public static Register Merge(IReadOnlyCollection<Register> states) =>
        new(states.SelectMany(state => state.Live), states.SelectMany(state => state.replaced));

    /// <summary>Reads what <see cref="ToBytes"/> wrote.</summary>
    /// <exception cref="MalformedException">The bytes are something else.</exception>
    public static Register FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var writes = new Write[reader.Count(int.MaxValue, Hash256.Size)];
        for (var i = 0; i < writes.Length; i++)
        {
            writes[i] = new Write(
                reader.Hash(), reader.U64(), reader.U8() == 0 ? null : Encoding.UTF8.GetString(reader.Bytes(bytes.Length)));
        }

        var ids = new Hash256[reader.Count(int.MaxValue, Hash256.Size)];
        for (var i = 0; i < ids.Length; i++) ids[i] = reader.Hash();
        reader.End();
        return new Register(writes, ids);
    }

    /// <summary>Equal states have equal bytes.</summary>
    public byte[] ToBytes()
    {
        var writer = new CanonicalWriter().U32((uint)Live.Count);
        foreach (var write in Live)
        {
            writer.Hash(write.Id).U64(write.Clock).U8(write.Value is null ? (byte)0 : (byte)1);
            if (write.Value is { } value) writer.Bytes(Encoding.UTF8.GetBytes(value));
        }

        writer.U32((uint)replaced.Count);
        foreach (var id in replaced) writer.Hash(id);
        return writer.ToArray();
    }
}
