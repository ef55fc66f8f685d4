using System.Buffers;
using System.Text.Unicode;
using Google.Protobuf;
using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Content;

/// <summary>Makes and checks a <see cref="V1.ContentVerification"/>: leaves of a file, each with its path from the file's CID.</summary>
public static class LeafProof
{
    /// <summary>The path of the largest file has a root and one more node.</summary>
    private const int MaxDepth = 2;

    /// <summary>The control characters that text may not have. JSON would write each as six bytes.</summary>
    private static readonly SearchValues<char> Controls =
        SearchValues.Create([.. Enumerable.Range(0, 0xA0).Select(code => (char)code).Where(char.IsControl).Except("\t\n\f\r")]);

    /// <summary>Proves one leaf.</summary>
    /// <returns>Null if the encoding is UTF-8 and the leaf is no UTF-8 text, or has control characters other than white space.</returns>
    public static V1.ContentVerification? Of(FileTree tree, int leaf, ReadOnlySpan<byte> bytes, V1.ContentEncoding encoding)
    {
        var proof = new V1.MerkleProof { Leaf = (uint)leaf, Path = { tree.PathTo(leaf).Select(ByteString.CopyFrom) } };
        if (encoding == V1.ContentEncoding.Base64) proof.Text = Convert.ToBase64String(bytes);
        else if (encoding != V1.ContentEncoding.Utf8) proof.Data = ByteString.CopyFrom(bytes);
        else if (Utf8.IsValid(bytes)) proof.Text = System.Text.Encoding.UTF8.GetString(bytes);
        else return null;
        if (proof.Text.AsSpan().ContainsAny(Controls)) return null;
        return new V1.ContentVerification
        {
            Cid = tree.Cid.ToString(),
            MerkleRoot = tree.Cid.Digest.ToString(),
            Size = (ulong)tree.Size,
            Encoding = encoding,
            Proofs = { proof },
        };
    }

    /// <summary>Checks every claim of the message against a CID that the caller trusts.</summary>
    /// <returns>The bytes of the proven leaves, by their numbers.</returns>
    /// <exception cref="MalformedException">A claim is false, or the message proves nothing.</exception>
    public static IReadOnlyList<(int Leaf, byte[] Bytes)> Verify(Cid cid, V1.ContentVerification message)
    {
        if (message.Cid != cid.ToString() || message.MerkleRoot != cid.Digest.ToString())
            throw new MalformedException($"the proof is for another file than {cid}");
        if (message.Size > UnixFs.MaxFileBytes || message.Proofs.Count == 0) throw new MalformedException("the proof proves no leaf");
        var size = (long)message.Size;
        return [.. message.Proofs.Select(proof => ((int)proof.Leaf, Verify(cid, size, proof, Decode(proof, message.Encoding))))];
    }

    private static byte[] Verify(Cid cid, long size, V1.MerkleProof proof, byte[] bytes)
    {
        if (proof.Leaf >= UnixFs.LeafCount(size)) throw new MalformedException($"a file of {size} bytes has no leaf {proof.Leaf}");
        if (proof.Path.Count > MaxDepth)
            throw new MalformedException($"a path has {proof.Path.Count} nodes, at most {MaxDepth} are possible");
        var offset = UnixFs.LeafOffset((int)proof.Leaf);
        foreach (var block in proof.Path)
        {
            if (Cid.Of(CidCodec.DagPb, block.Span) != cid)
                throw new MalformedException($"the path of leaf {proof.Leaf} is not this file's");
            var node = FileNode.FromBytes(block.ToByteArray());
            if (node.FileBytes != size) throw new MalformedException($"a node covers {node.FileBytes} bytes, not {size}");
            var (child, within) = Math.DivRem(offset, node.Links[0].FileBytes);
            (cid, size, offset) = (node.Links[(int)child].Cid, node.Links[(int)child].FileBytes, within);
        }

        return bytes.Length == size && size <= UnixFs.LeafBytes && Cid.Of(CidCodec.Raw, bytes) == cid
            ? bytes
            : throw new MalformedException($"leaf {proof.Leaf} does not have the hash that its path names");
    }

    private static byte[] Decode(V1.MerkleProof proof, V1.ContentEncoding encoding) => encoding switch
    {
        V1.ContentEncoding.Identity => proof.Data.ToByteArray(),
        V1.ContentEncoding.Utf8 => System.Text.Encoding.UTF8.GetBytes(proof.Text),
        V1.ContentEncoding.Base64 when System.Buffers.Text.Base64.IsValid(proof.Text) => Convert.FromBase64String(proof.Text),
        _ => throw new MalformedException($"leaf {proof.Leaf} is not in the encoding {encoding}"),
    };
}
