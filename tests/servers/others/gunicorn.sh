# shellcheck shell=sh disable=SC2034 # ../others.sh reads the variables
programs='gunicorn'
serve() { exec gunicorn --workers 2 --bind '[::]:8000' wsgiref.simple_server:demo_app; }
request() { curl -sSf "http://$1:8000/" | grep Hello; }
