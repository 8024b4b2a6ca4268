"""image.py ROOT PUBLISHED ARCHIVE TAG…: applies the last stage of docker/Dockerfile to the base image in the directory ROOT,
and writes an archive in the format of `docker save`. The images differ in the file /etc/image-tag.
If RELEASED_PROGRAM is set, one more image, "released", has that program instead."""
import hashlib
import io
import json
import os
import shlex
import shutil
import subprocess
import sys
import tarfile
from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[2]
PATH = "/usr/local/bin:/usr/bin"


def last_stage():
    lines = (REPOSITORY / "docker/Dockerfile").read_text().replace("\\\n", " ").rpartition("\nFROM ")[2].splitlines()[1:]
    return [line.split(" ", 1) for line in lines if line and not line.startswith("#")]


def build(root, published):
    """Changes the files below root, and returns the image's configuration."""
    config = {"Env": [f"PATH={PATH}"]}
    for instruction, rest in last_stage():
        match instruction:
            case "RUN":
                subprocess.run([shutil.which("chroot"), root, "sh", "-c", rest], env={"PATH": PATH}, stdout=subprocess.DEVNULL, check=True)
            case "COPY":
                *options, source, target = rest.split()
                subprocess.run(["cp", "-rT", published if "--from=build" in options else REPOSITORY / source, root + target], check=True)
                subprocess.run(["chmod", "-R", "a+rX", root + target], check=True)
            case "ENV":
                config["Env"] += shlex.split(rest)
            case "ENTRYPOINT" | "CMD":
                config[instruction.title()] = json.loads(rest)
            case "USER":
                config["User"] = rest
            case "STOPSIGNAL":
                config["StopSignal"] = rest
            case "VOLUME":
                config["Volumes"] = {rest: {}}
            case "EXPOSE" | "LABEL" | "HEALTHCHECK":
                pass  # Kubernetes ignores these.
            case _:
                sys.exit(f"docker/Dockerfile uses {instruction}: add it to {__file__}")
    return config


def add_file(archive, name, content):
    entry = tarfile.TarInfo(name)
    entry.size = len(content)
    archive.addfile(entry, io.BytesIO(content))


def add_blob(archive, content):
    digest = hashlib.sha256(content).hexdigest()
    add_file(archive, digest, content)
    return digest


def add_image(archive, name, config, layers):
    """Returns the image's entry in the manifest."""
    image = {
        "architecture": subprocess.check_output(["dpkg", "--print-architecture"], text=True).strip(),
        "os": "linux",
        "config": config,
        "rootfs": {"type": "layers", "diff_ids": [f"sha256:{layer}" for layer in layers]},
    }
    return {"Config": add_blob(archive, json.dumps(image).encode()), "RepoTags": [f"local.test/{name}"], "Layers": layers}


def tag_layer(tag):
    content = io.BytesIO()
    with tarfile.open(fileobj=content, mode="w") as layer:
        add_file(layer, "etc/image-tag", tag.encode())
    return content.getvalue()


def root_layer(root):
    return subprocess.check_output(["tar", "-C", root, "-c", "."])


def replace_program(root, program):
    shutil.rmtree(f"{root}/app")
    shutil.copytree(Path(program).resolve().parent, f"{root}/app")
    subprocess.run(["chmod", "-R", "a+rX", f"{root}/app"], check=True)


def main(root, published, path, *tags):
    config = build(root, published)
    with tarfile.open(path, "w") as archive:
        files = add_blob(archive, root_layer(root))
        images = [add_image(archive, f"akkakv:{tag}", config, [files, add_blob(archive, tag_layer(tag))]) for tag in tags]
        # The pause image: each pod has a container that only keeps its namespaces alive.
        images.append(add_image(archive, "pause:1", {"Entrypoint": ["/usr/bin/sleep", "infinity"], "User": "65535"}, [files]))
        if released := os.environ.get("RELEASED_PROGRAM"):
            replace_program(root, released)
            images.append(add_image(archive, "akkakv:released", config, [add_blob(archive, root_layer(root)), add_blob(archive, tag_layer("released"))]))
        add_file(archive, "manifest.json", json.dumps(images).encode())


if __name__ == "__main__":
    main(*sys.argv[1:])
