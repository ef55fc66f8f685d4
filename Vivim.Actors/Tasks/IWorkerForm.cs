namespace Vivim.Actors.Tasks;

/// <summary>What <see cref="Workers.WorkerSerializer"/> has a form for.</summary>
public interface IWorkerForm;
