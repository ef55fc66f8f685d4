namespace Vivim.Protocol.Genesis;

/// <summary>The kinds of problem that stop a <see cref="Ceremony"/>.</summary>
public enum CeremonyFault
{
    /// <summary>The signatures of an entry do not cover its content.</summary>
    EntryEdited,

    /// <summary>Two entries share an operator's name, a validator or a peer id.</summary>
    EntryDoubled,

    /// <summary>A validator of the genesis has no entry, or an operator's own entry is absent.</summary>
    EntryMissing,

    /// <summary>An entry names another chain id.</summary>
    EntryForAnotherChain,

    /// <summary>An entry names this chain id, but another draft.</summary>
    EntryForAnotherDraft,

    /// <summary>The entries together exceed a limit of the validator set or of the peers file.</summary>
    EntriesTooLarge,

    /// <summary>The genesis is not the one that the draft and the entries give.</summary>
    GenesisDiffers,

    /// <summary>A validator has not signed the genesis.</summary>
    SignatureMissing,

    /// <summary>A signature is for another genesis, is by a stranger, or does not verify.</summary>
    SignatureWrong,
}

/// <summary>A problem that stops a <see cref="Ceremony"/>.</summary>
/// <param name="Fault">The kind of problem.</param>
/// <param name="Subject">The file, operator or validator that has the problem.</param>
/// <param name="Message">Names the subject, and says what to do.</param>
public sealed record CeremonyProblem(CeremonyFault Fault, string Subject, string Message);
