using Vivim.Ledger.State;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Ledger.Execution.Governance;

/// <summary>A short list under one state key: a u32 count, then the items. An empty list takes no key.</summary>
internal static class StateList
{
    public delegate T Decoder<out T>(ref CanonicalReader reader);

    public static List<T> ReadList<T>(this IStateReader state, byte[] key, Decoder<T> decode)
    {
        if (state.Get(key) is not { } bytes) return [];
        var reader = new CanonicalReader(bytes);
        var count = reader.Count(int.MaxValue, minimumSize: 1);
        var items = new List<T>(count);
        while (items.Count < count) items.Add(decode(ref reader));
        return items;
    }

    public static void WriteList<T>(
        this WriteSet state, byte[] key, IReadOnlyList<T> items, Action<T, CanonicalWriter> encode)
    {
        var writer = new CanonicalWriter().U32((uint)items.Count);
        foreach (var item in items) encode(item, writer);
        state.Set(key, items.Count == 0 ? null : writer.ToArray());
    }

    public static List<PublicKey> ReadKeys(this IStateReader state, byte[] key) => state.ReadList(key, DecodeKey);

    public static void WriteKeys(this WriteSet state, byte[] key, IReadOnlyList<PublicKey> keys) =>
        state.WriteList(key, keys, static (one, writer) => writer.Raw(one.Bytes));

    public static PublicKey DecodeKey(ref CanonicalReader reader) => new(reader.Raw(PublicKey.Size));
}
