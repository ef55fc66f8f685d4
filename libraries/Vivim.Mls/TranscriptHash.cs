namespace Vivim.Mls;

/// <summary>The running hashes over a group's commits (RFC 9420 §8.2).</summary>
internal static class TranscriptHash
{
    public static byte[] ComputeConfirmed(byte[] interimTranscriptHash, AuthenticatedContent commit)
    {
        var input = new TlsWriter();
        input.WriteBytes(interimTranscriptHash);
        input.WriteUInt16((ushort)commit.WireFormat);
        commit.Content.Write(input);
        input.WriteOpaque(commit.Signature);
        return CipherSuite.Hash(input.Written);
    }

    public static byte[] ComputeInterim(byte[] confirmedTranscriptHash, byte[] confirmationTag)
    {
        var input = new TlsWriter();
        input.WriteBytes(confirmedTranscriptHash);
        input.WriteOpaque(confirmationTag);
        return CipherSuite.Hash(input.Written);
    }
}
